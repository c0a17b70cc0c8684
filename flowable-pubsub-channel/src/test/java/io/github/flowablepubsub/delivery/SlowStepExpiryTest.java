package io.github.flowablepubsub.delivery;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the expiry time of a message that waited behind a slow delivery. On H2 and PostgreSQL,
 * {@code current_timestamp} does not advance during a transaction, so it does not tell when that delivery ended.
 */
@Tag("database-time")
@Tag("extended")
class SlowStepExpiryTest {

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES"})
    void theTimeToLiveOfAMessageHeldBackByASlowDeliveryStartsWhenThatDeliveryEnds(TestDatabase kind) {
        BillingLab.Gate step = new BillingLab.Gate();
        try (Lab lab = Lab.start(kind, Map.of("slow", (JavaDelegate) execution -> step.pass()))) {
            lab.channel("orders", "{\"buffer\": {\"timeToLive\": \"PT1H\"}}");
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.service("bill", "slow")));
            lab.startOrder("order", "A-1");
            lab.publish("orders", Models.completion("A-1", 1));
            step.awaitArrivals(1);
            String successor = lab.publish("orders", Models.completion("A-1", 2));
            long row = lab.inbox.messageInState(successor, "OPEN").id();
            // Backdate the second message, as if it had waited behind the slow delivery for longer than its time to
            // live.
            lab.inbox.sql("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = RECEIVED_AT_ - interval '2' hour,"
                    + " NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - interval '2' hour where ID_ = " + row);
            OffsetDateTime stepEnd =
                    lab.node.pubsub.inbox().get(row).orElseThrow().now();

            step.open();

            soon().until(() -> lab.database.rows("WAITING") == 1);
            assertThat(lab.node.pubsub.inbox().get(row).orElseThrow().expiresAt())
                    .isAfter(stepEnd.plusHours(1).minus(Duration.ofMillis(100)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES"})
    void aMessageDoesNotExpireBehindAnOlderOneOfAnotherEvent_butLongAfterIt(TestDatabase kind) {
        BillingLab.Gate step = new BillingLab.Gate();
        try (Lab lab = Lab.start(kind, Map.of("slow", (JavaDelegate) execution -> step.pass()))) {
            lab.node.deployEvents(Map.of("p.event", Models.event("packed"), "s.event", Models.event("shipped")));
            lab.channel("orders", "{\"buffer\": {\"timeToLive\": \"PT1H\"}}", "{\"jsonField\": \"text\"}");
            lab.node.deployProcess(Models.chain(
                    "order",
                    Models.catchEvent("packing", "packed"),
                    Models.service("label", "slow"),
                    Models.catchEvent("shipping", "shipped"),
                    Models.userTask("invoice")));
            String body = "{\"auftragId\": \"A-1\", \"text\": \"%s\"}";
            lab.inbox.messageInState(lab.publish("orders", body.formatted("packed")), "WAITING");
            String shipped = lab.publish("orders", body.formatted("shipped"));
            lab.inbox.messageInState(shipped, "WAITING");
            String instance = lab.startOrder("order", "A-1");
            step.awaitArrivals(1);
            lab.inbox.age(shipped, Duration.ofHours(2));

            step.open();

            soon().until(() -> lab.database.rows("DONE") + lab.database.rows("PARKED") == 2);
            assertThat(lab.tasks(instance)).isOne();

            // Deliveries before the end of its time to live don't extend it.
            String unwanted = lab.publish("orders", body.formatted("orderCompleted"));
            lab.inbox.messageInState(unwanted, "WAITING");
            lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '20' minute,"
                    + " NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - interval '20' minute where STATE_ = 'DONE'");
            lab.inbox.age(unwanted, Duration.ofMinutes(70));
            lab.inbox.messageInState(unwanted, "PARKED");
        }
    }
}
