package io.github.flowablepubsub.reading;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.gax.core.NoCredentialsProvider;
import com.google.api.gax.grpc.GrpcTransportChannel;
import com.google.api.gax.rpc.FixedTransportChannelProvider;
import com.google.cloud.pubsub.v1.Publisher;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/** Runs each folder in {@code message-cases} as an end-to-end test. {@code -Dcases=REGEX} selects folders by name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class CaseFoldersTest {

    private static final Path CASES = Path.of("src/test/resources/message-cases");

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final ManagedChannel connection = ManagedChannelBuilder.forTarget(lab.server.endpoint())
            .usePlaintext()
            .build();
    private int played;

    @AfterAll
    void stop() {
        connection.shutdownNow();
        lab.close();
    }

    @TestFactory
    List<DynamicTest> theMessagesOfEachTestFolderProduceTheOutcomeInItsExpectedJsonFile() throws IOException {
        String selected = ".*(" + System.getProperty("cases", "") + ").*";
        try (Stream<Path> folders = Files.list(CASES)) {
            List<DynamicTest> cases = folders.filter(Files::isDirectory)
                    .filter(folder -> folder.getFileName().toString().matches(selected))
                    .sorted()
                    .map(folder -> DynamicTest.dynamicTest(folder.getFileName().toString(), () -> play(folder)))
                    .toList();
            assertThat(cases).isNotEmpty();
            return cases;
        }
    }

    private void play(Path path) throws IOException, InterruptedException, ExecutionException {
        CaseFolder folder = new CaseFolder(path, "case" + ++played);
        String topic = lab.server.createTopic(folder.key());
        lab.server.createSubscription(folder.subscription(), folder.key());
        lab.server.createTopic(folder.outboundTopic());
        Publisher publisher = Publisher.newBuilder(topic)
                .setChannelProvider(FixedTransportChannelProvider.create(GrpcTransportChannel.create(connection)))
                .setCredentialsProvider(NoCredentialsProvider.create())
                .build();
        try (CaseRun run = new CaseRun(lab, folder)) {
            run.play(publisher);
        } finally {
            publisher.shutdown();
        }
    }
}
