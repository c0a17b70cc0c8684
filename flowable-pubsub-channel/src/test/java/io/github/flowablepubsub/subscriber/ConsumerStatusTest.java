package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Guarantee "outages are reported": a consumer reports a refusal by Pub/Sub within seconds, and recovers on its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("outages-are-reported")
@Tag("extended")
class ConsumerStatusTest {

    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private ConsumerStatus status(String channel) {
        return lab.node.pubsub.consumers().stream()
                .filter(status -> status.channel().key().equals(channel))
                .findFirst()
                .orElseThrow();
    }

    private ConsumerStatus runs(String channel) {
        return Awaitility.await(channel + " runs")
                .until(() -> status(channel), status -> status.state() == ConsumerStatus.State.RUNNING);
    }

    private ConsumerStatus isRefused(String channel) {
        ConsumerStatus refused = Awaitility.await(channel + " is down within seconds")
                .atMost(Duration.ofSeconds(15))
                .until(() -> status(channel), status -> !status.isUp());
        assertThat(refused.state()).isEqualTo(ConsumerStatus.State.CONNECTING);
        return refused;
    }

    private void aMessageArrives(String channel, String auftragId) {
        String instance = lab.startOrder("order-fulfilment", auftragId);
        lab.publish(channel, Models.completion(auftragId, 1));
        Awaitility.await("message " + auftragId).atMost(Duration.ofSeconds(40)).until(() -> lab.tasks(instance) == 1);
    }

    // Regression test for camunda/connectors#8148
    @Test
    void aMissingSubscriptionIsReportedUntilItIsCreated() {
        LogLines lines = new LogLines();
        lab.server.createTopic("belated");
        lab.node.deployEvents(Map.of("s.channel", Models.channel("belated", "belated-sub", "{}", Lab.FIXED, "")));
        Awaitility.await().until(() -> lab.node.pubsub.consumers().stream()
                .anyMatch(status -> status.channel().key().equals("belated")));
        ConsumerStatus status = isRefused("belated");
        assertThat(Objects.requireNonNull(status.error())).contains("NOT_FOUND");
        assertThat(status.subscription()).isEqualTo("projects/sample/subscriptions/belated-sub");
        lab.server.createSubscription("belated-sub", "belated");
        aMessageArrives("belated", "belated");
        assertThat(runs("belated").error()).isNull();
        lines.close();
        assertThat(lines.about("belated").stream().filter(line -> !line.startsWith("INFO")))
                .as("one line, whoever writes it")
                .singleElement()
                .asString()
                .contains("belated", "NOT_FOUND", "create the subscription");
    }

    // Regression test for spring-cloud-gcp#4566
    @Test
    void aRevokedPermissionIsReportedUntilItIsRestored() {
        lab.channel("permission", "{}");
        aMessageArrives("permission", "before");
        runs("permission");
        lab.server.failStreams("permission-sub", Status.PERMISSION_DENIED.withDescription("revoked"));
        ConsumerStatus status = isRefused("permission");
        assertThat(Objects.requireNonNull(status.error())).contains("PERMISSION_DENIED");
        lab.server.heal("permission-sub");
        aMessageArrives("permission", "after");
        runs("permission");
        assertThat(lab.server.stats("permission-sub").openStreams()).isEqualTo(1);
    }

    @Test
    void aDeletedSubscriptionThatIsCreatedAgainIsConsumedAgain() {
        lab.channel("deleted", "{}");
        aMessageArrives("deleted", "earlier");
        lab.server.deleteSubscription("deleted-sub");
        isRefused("deleted");
        lab.server.createSubscription("deleted-sub", "deleted");
        aMessageArrives("deleted", "afterwards");
    }
}
