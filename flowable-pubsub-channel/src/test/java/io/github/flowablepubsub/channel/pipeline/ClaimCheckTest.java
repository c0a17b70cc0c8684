package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the claim check pattern: a message carries only a reference, and a bean fetches the body from external storage.
 */
class ClaimCheckTest {

    /**
     * Stands in for Spring's annotation of the same name, so that the documentation's example compiles without Spring.
     */
    private @interface Bean {}

    /** A stub of Google Cloud Storage's client, with only the methods that the documentation's example uses. */
    private record Storage(Map<String, String> objects) {

        byte[] readAllBytes(String bucket, @Nullable String name) throws IOException {
            String object = objects.get(bucket + "/" + name);
            if (object == null) {
                throw new IOException("not there yet");
            }
            return object.getBytes(StandardCharsets.UTF_8);
        }
    }

    @Bean
    ClaimCheck largeOrders(Storage storage) {
        return (body, attributes) -> storage.readAllBytes("large-orders", attributes.get("object"));
    }

    /**
     * Starts a node with the channel {@code large}, whose message bodies the bean {@code largeOrders} fetches from the
     * given storage.
     */
    private Lab start(Storage storage, String retry) {
        Lab lab = Lab.start(TestDatabase.H2, Map.of("largeOrders", largeOrders(storage)));
        lab.server.createTopic("large");
        lab.server.createSubscription("large-sub", "large");
        lab.node.deployEvents(Map.of(
                "large.event",
                """
                {"key": "large", "payload": [
                   {"name": "auftragId", "type": "string", "header": true, "correlationParameter": true},
                   {"name": "items", "type": "integer"}]}
                """,
                "large.channel",
                Models.channel(
                        "large",
                        "large-sub",
                        "{\"retry\": " + retry + "}",
                        "{\"fixedValue\": \"large\"}",
                        ", \"claimCheckDelegateExpression\": \"${largeOrders}\"")));
        lab.node.deployProcess(Models.process(
                "large",
                Models.catchEvent("wait").replace("orderCompleted", "large").replace("completedItems", "items"),
                ""));
        return lab;
    }

    private static String publish(Lab lab, String order, String object) {
        return lab.publish("large", ByteString.EMPTY, Map.of("auftragId", order, "object", object));
    }

    @Test
    void theBodyIsFetchedWhenAReceiverWaits_andAFailedFetchIsRetried() {
        Storage storage = new Storage(new ConcurrentHashMap<>());
        try (Lab lab = start(storage, "{\"initialDelay\": \"PT0.1S\"}")) {
            String id = publish(lab, "g1", "4711.json");
            assertThat(lab.inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");

            String instance = lab.startOrder("large", "g1");
            Lab.eventually(
                    "tried again",
                    () -> lab.inbox.rows("REASON_ = 'PROCESS_FAILED'").size() == 1);
            InboxTable.Row failed = lab.inbox.rows("REASON_ = 'PROCESS_FAILED'").get(0);
            assertThat(failed.error()).contains("can't be fetched", "not there yet");
            storage.objects().put("large-orders/4711.json", "{\"items\": 5000}");
            Lab.eventually("delivered", () -> lab.tasks(instance) == 1);
            assertThat(lab.node.engine.getRuntimeService().getVariable(instance, "items"))
                    .isEqualTo(5000);
        }
    }

    @Test
    @Tag("extended")
    void aMissingBodyBlocksOnlyItsKeyUntilItIsParked() {
        Storage storage = new Storage(Map.of("large-orders/there.json", "{\"items\": 1}"));
        try (Lab lab =
                start(storage, "{\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\", \"giveUpAfter\": \"PT3H\"}")) {
            String first = lab.startOrder("large", "g1");
            String second = lab.startOrder("large", "g2");
            String lost = publish(lab, "g1", "gone.json");
            String sameOrder = publish(lab, "g1", "there.json");
            String otherOrder = publish(lab, "g2", "there.json");

            lab.inbox.messageInState(otherOrder, "DONE");
            assertThat(lab.tasks(second)).isEqualTo(1);
            Lab.eventually(
                    "failed",
                    () -> !lab.inbox.rows("REASON_ = 'PROCESS_FAILED'").isEmpty());
            assertThat(lab.inbox.rows("STATE_ = 'OPEN'")).hasSize(2);

            lab.inbox.age(lost, Duration.ofHours(3));
            InboxTable.Row parked = lab.inbox.messageInState(lost, "PARKED");
            assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
            assertThat(parked.error()).contains("Given up after 3 hours", "can't be fetched");
            assertThat(parked.attempts()).isEqualTo(2);
            lab.inbox.messageInState(sameOrder, "DONE");
            assertThat(lab.tasks(first)).isEqualTo(1);
        }
    }
}
