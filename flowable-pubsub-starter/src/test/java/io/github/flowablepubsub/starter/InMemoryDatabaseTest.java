package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.LoopbackCertificate;
import io.github.flowablepubsub.starter.fixtures.TlsPubSub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests that messages of a real subscription are not acked into a database that a restart empties. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class InMemoryDatabaseTest {

    private static final String CAUSE = "the database is in memory";
    private static final String[] CAUSE_AND_FIX = {CAUSE, "persistent database", "@PubSubTopic"};
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aRealSubscriptionIsNotConsumed_untilTheDatabaseIsPersistent(CapturedOutput log, @TempDir Path folder)
            throws Exception {
        try (LoopbackCertificate certificate = new LoopbackCertificate(folder);
                TlsPubSub google = new TlsPubSub(certificate)) {
            google.sendOnNextStream("payment", Models.completion("4711", 3));

            try (CloudApp app = start(google, "jdbc:h2:mem:" + UUID.randomUUID())) {
                await().atMost(TIMEOUT)
                        .until(() -> !google.acked.isEmpty()
                                || health(app).details().toString().contains(CAUSE));
                assertThat(google.acked).isEmpty();
                assertThat(health(app).status()).isEqualTo("DOWN");
                assertThat(health(app).details().toString()).contains(CAUSE_AND_FIX);
                await().atMost(TIMEOUT).untilAsserted(() -> assertThat(log).contains(CAUSE_AND_FIX));

                app.outbound("orders", "");
                app.send("orders");
                assertThat(google.attempts).hasSize(1);
            }
            assertThat(google.tokens).doesNotContainKey(CloudApp.SUBSCRIPTION);

            try (CloudApp app = start(google, "jdbc:h2:file:" + folder.resolve("orders"))) {
                app.context()
                        .getBean(RuntimeService.class)
                        .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711"));
                TaskService tasks = app.context().getBean(TaskService.class);
                await().atMost(TIMEOUT).untilAsserted(() -> {
                    assertThat(tasks.createTaskQuery().count()).isOne();
                    assertThat(google.acked).containsExactly("payment");
                    assertThat(health(app).status()).isEqualTo("UP");
                });
            }
        }
    }

    private static CloudApp start(TlsPubSub google, String database) {
        return CloudApp.start(
                Map.of("general", CloudApp.provider("token")),
                "flowable.pubsub.credentials-bean=general",
                "flowable.pubsub.project-id=shop",
                "flowable.pubsub.endpoint=" + google.endpoint(),
                "spring.datasource.url=" + database);
    }

    private static HealthView health(CloudApp app) {
        return new HealthView(app.context().getBean("flowablePubSubHealthIndicator"));
    }
}
