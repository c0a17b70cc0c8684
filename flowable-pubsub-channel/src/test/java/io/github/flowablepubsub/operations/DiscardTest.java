package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Node;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the effects of discarding a message, on any node. */
class DiscardTest {

    @Test
    void aCopyIsStillADuplicateAfterAnOperatorHasDiscardedTheOriginal() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", "{'buffer': {'timeToLive': 'PT0S'}, 'deduplication': {'key': 'attribute:id'}}");
            String body = BillingLab.body("paid", "A-1", "paid");
            InboxMessage parked = lab.message(lab.server.publish("orders", body, Map.of("id", "1")), "PARKED");
            lab.operator.discard(parked.seen(), "erika", "a mistake");
            lab.start("A-1");

            lab.server.publish("orders", body, Map.of("id", "1"));

            soon().until(() -> lab.stats("orders").unacked() == 0 && lab.database.rows("OPEN") == 0);
            assertThat(lab.billed).isEmpty();
            assertThat(lab.database.rows("DISCARDED")).isOne();
        }
    }

    @ParameterizedTest
    @Tag("extended")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'buffer': {'timeToLive': 'PT0S'}, 'parking': {'laterMessages': 'wait'}} | PARKED",
                "{'order': 'strict'} | WAITING"
            })
    void aDiscardOnANodeWithoutARelayReleasesHeldBackMessages(String policy, String state) {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", policy);
            lab.start("A-1");
            InboxMessage first = lab.message(lab.publish("orders", "shipped", "A-1"), state);
            String heldBack = lab.publish("orders", "paid", "A-1");
            assertThat(lab.message(heldBack, "WAITING").heldBack()).isTrue();
            lab.node.pubsub.stop();

            try (Node console = Node.start(
                    lab.database,
                    Node.settings(lab.server.endpoint()).setRelayEnabled(false).setSubscriberEnabled(false))) {
                assertThat(console.pubsub.inbox().discard(first.seen(), "erika", "a mistake"))
                        .isInstanceOf(RepairResult.Done.class);
            }

            // The discard must reopen the held-back row. Otherwise, only the once-a-minute scan would find it.
            assertThat(lab.inbox.rows("STATE_ = 'OPEN'")).hasSize(1);
            lab.node.pubsub.start();
            lab.message(heldBack, "DONE");
        }
    }
}
