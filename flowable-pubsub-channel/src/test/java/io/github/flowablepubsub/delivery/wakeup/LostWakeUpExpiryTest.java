package io.github.flowablepubsub.delivery.wakeup;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Node;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests expiry after a crash: a receiver starts on a node that dies before it reopens the waiting message, and the
 * message's time to live ends before the next sweep.
 */
@Tag("no-missed-wake-up")
class LostWakeUpExpiryTest {

    @Test
    @Tag("extended")
    void anExpiredMessageIsStillDeliveredOnlyIfItsReceiverAppearedBeforeTheExpiry() {
        try (BillingLab lab = new BillingLab();
                Node dying = Node.start(
                        lab.database, Node.settings(lab.server.endpoint()).setAutoStart(false))) {
            lab.channel("orders", "{'parking': {'onNoMatch': 'discard'}}");
            String inTime = lab.publish("orders", "paid", "A-1");
            String tooLate = lab.publish("orders", "paid", "A-2");
            soon().until(() -> lab.database.rows("WAITING") == 2);
            lab.node.pubsub.stop();

            dying.engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", "A-1"));
            lab.inbox.sql(
                    "update FLW_PUBSUB_INBOX set EXPIRES_AT_ = current_timestamp, NEXT_ATTEMPT_ = current_timestamp");
            soon().until(() ->
                    lab.database.count("FLW_PUBSUB_INBOX", "EXPIRES_AT_ < dateadd(millisecond, -10, current_timestamp)")
                            == 2);
            dying.engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", "A-2"));
            lab.node.pubsub.start();

            lab.message(tooLate, "DISCARDED");
            soon().until(() -> lab.database.count("FLW_PUBSUB_INBOX", "STATE_ in ('OPEN', 'WAITING')") == 0);
            assertThat(lab.billed).containsExactly("A-1 paid");
            lab.message(inTime, "DONE");
        }
    }
}
