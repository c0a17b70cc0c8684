package io.github.flowablepubsub.channel.pipeline;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.reading.ReaderLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests when Avro schema revisions are fetched from Pub/Sub's schema service, and how long reading a message waits for
 * a fetch.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RevisionCacheTest {
    private static final String SCHEMA = "projects/p/schemas/order";

    private final ReaderLab lab = new ReaderLab();
    private final List<String> fetches = new CopyOnWriteArrayList<>();
    private ReaderLab.Channel channel;

    @BeforeEach
    void deploy() {
        fetches.clear();
        lab.schemas = (any, revision) -> definition(revision);
        channel = channel("");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private ReaderLab.Channel channel(String more) {
        return lab.channel(
                "orderId:string",
                "'deserializerType': 'avro', 'schema': {'resource': 'schemas/order.avsc'" + more + "}");
    }

    private String definition(String revision) throws IOException {
        fetches.add(revision);
        return Files.readString(Path.of("src/test/resources/schemas/order-v1.avsc"));
    }

    private ReaderLab.Result read(String schema, String revision) {
        return channel.read(
                "\6A-1\6".getBytes(UTF_8),
                Map.of("googclient_schemaname", schema, "googclient_schemarevisionid", revision));
    }

    private String outage() {
        return channel.reader().revisions().outage(channel.registered());
    }

    @Test
    void aFullCacheEvictsTheLeastRecentlyUsedSchemaRevision() {
        for (int i = 0; i <= SchemaRevisions.MAX_REVISIONS; i++) {
            assertThat(read(SCHEMA, "used").values()).containsEntry("orderId", "A-1");
            read(SCHEMA, "r" + i);
        }
        read(SCHEMA, "r0");
        assertThat(fetches)
                .containsOnlyOnce(SCHEMA + "@used")
                .filteredOn((SCHEMA + "@r0")::equals)
                .hasSize(2);
    }

    @Test
    void readingAMessageThrowsInsteadOfBlockingWhileTheSchemaServiceHangs() {
        CountDownLatch answer = new CountDownLatch(1);
        lab.schemas = (any, revision) -> {
            Uninterruptibles.awaitUninterruptibly(answer);
            return definition(revision);
        };
        try {
            for (int reader = 0; reader < 100; reader++) {
                assertThatThrownBy(() -> read(SCHEMA, "a")).isInstanceOf(SchemaUnavailableException.class);
            }
        } finally {
            answer.countDown();
        }
        assertThat(awaitRead().values()).containsEntry("orderId", "A-1");
        assertThat(fetches).hasSize(1);
    }

    private ReaderLab.Result awaitRead() {
        return await().ignoreException(SchemaUnavailableException.class).until(() -> read(SCHEMA, "a"), result -> true);
    }

    @Test
    void aReportedSchemaServiceOutageClearsOnRecoveryEvenIfNoMessageArrives() {
        lab.schemas = (any, revision) -> {
            throw new IllegalStateException("no credentials");
        };
        assertThatThrownBy(() -> read(SCHEMA, "a")).isInstanceOf(SchemaUnavailableException.class);
        eventually("an outage", () -> outage() != null);
        assertThat(outage()).contains(SCHEMA + "@a", "no credentials");

        lab.schemas = (any, revision) -> definition(revision);
        eventually("its end", () -> outage() == null);
        assertThat(read(SCHEMA, "a").values()).containsEntry("orderId", "A-1");
    }

    @Test
    void aMessageIsUnreadableIfItsFetchedSchemaRevisionIsNotValidAvro() {
        lab.schemas = (any, revision) -> "syntax = \"proto3\";";
        assertThat(read(SCHEMA, "a").reading().toString()).contains("Unreadable", "not a valid Avro schema");
    }

    @Test
    void aSchemaRevisionIsNotFetchedIfTheChannelConfiguresItOrTheSchemaNameIsInvalid() {
        for (String schema : List.of("_deleted-schema_", SCHEMA + "@b", "projects/p/topics/t", SCHEMA + "\n")) {
            assertThat(read(schema, "a").reading()).isInstanceOf(ReadResult.Unreadable.class);
        }
        channel = channel(", 'revisions': {'a': 'schemas/order-v1.avsc'}");
        assertThat(read(SCHEMA, "a").values()).containsEntry("orderId", "A-1");
        channel = channel(", 'revisionId': '*'");
        assertThat(read(SCHEMA, "a").reading().toString()).contains("does not match");
        assertThat(fetches).isEmpty();
    }
}
