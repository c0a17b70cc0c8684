package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the error text of a message parked as {@code NO_MATCH}. The text says where instances with the same correlation
 * key wait or when they ended, and lists earlier deliveries with that key.
 */
@Tag("rejection-is-an-outcome")
class NoMatchDetailTest {

    /** By default, a message for an ended instance is parked as a leftover instead. */
    private static final String NO_BUFFER =
            "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"onLeftover\": \"deliver\"}}";

    @ParameterizedTest
    @EnumSource(
            value = TestDatabase.class,
            names = {"POSTGRES", "MARIADB"})
    @Tag("extended")
    void anUnmatchedMessagesErrorListsInstancesAndEarlierMessagesWithItsCorrelationKey(TestDatabase kind) {
        try (Lab lab = Lab.start(kind)) {
            lab.node.deployEvents(Map.of("f.event", Models.event("orderStarted")));
            lab.channel("no-buffer", NO_BUFFER, Lab.FIXED);
            lab.node.deployProcess(
                    Models.chain("wait", Models.userTask("check"), Models.catchEvent("completion", "orderCompleted")));
            lab.node.deployProcess(Models.chain("started", Models.catchEvent("begin", "orderStarted")));
            var runtime = lab.node.engine.getRuntimeService();

            assertThat(detail(lab, "n1"))
                    .contains("No subscription for event orderCompleted that matches; its time to live of 0 seconds")
                    .endsWith("Nothing is known of key n1: no process instance has it as business key, none waits for"
                            + " another event with it, and no message of this event was delivered with it");

            String running = runtime.startProcessInstanceByKey("wait", "k1", Map.of("auftragId", "k1"))
                    .getId();
            assertThat(detail(lab, "k1"))
                    .endsWith("Known of key k1: process instance " + running
                            + " of wait has it as business key and is at check");

            String elsewhere = runtime.startProcessInstanceByKey("started", Map.of("auftragId", "k2"))
                    .getId();
            assertThat(detail(lab, "k2"))
                    .endsWith("Known of key k2: process instance " + elsewhere
                            + " waits at activity begin for event orderStarted with this key");

            String done = runtime.startProcessInstanceByKey("wait", "k3", Map.of("auftragId", "k3"))
                    .getId();
            lab.node
                    .engine
                    .getTaskService()
                    .complete(lab.node
                            .engine
                            .getTaskService()
                            .createTaskQuery()
                            .processInstanceId(done)
                            .singleResult()
                            .getId());
            String first = lab.publish("no-buffer", Models.completion("k3", 1));
            lab.inbox.messageInState(first, "DONE");
            assertThat(detail(lab, "k3"))
                    .contains("Known of key k3: message " + first + " of this event and key was delivered on 2")
                    .contains("; process instance " + done + " of wait had it as business key and ended at activity ");

            String deleted = runtime.startProcessInstanceByKey("wait", "k4", Map.of("auftragId", "k4"))
                    .getId();
            runtime.deleteProcessInstance(deleted, "cancelled");
            assertThat(detail(lab, "k4"))
                    .contains("process instance " + deleted
                            + " of wait had it as business key and was deleted (cancelled) on 2");
        }
    }

    private static String detail(Lab lab, String key) {
        InboxTable.Row row = lab.inbox.messageInState(lab.publishNew("no-buffer", Models.completion(key, 2)), "PARKED");
        assertThat(row.reason()).isEqualTo("NO_MATCH");
        return String.valueOf(row.error());
    }

    /**
     * The cost of building the error text must not grow with the number of earlier messages with the same correlation
     * key.
     */
    @Test
    void anUnmatchedMessagesErrorConsidersOnlyTheNewestMessagesWithItsCorrelationKey() {
        try (Lab lab = Lab.start(TestDatabase.POSTGRES)) {
            lab.channel("no-buffer", NO_BUFFER, Lab.FIXED);
            lab.node.deployProcess(Models.chain("wait", Models.catchEvent("completion", "orderCompleted")));
            lab.startOrder("wait", "much");
            lab.inbox.messageInState(lab.publish("no-buffer", Models.completion("much", 1)), "DONE");
            lab.inbox.messageInState(lab.publish("no-buffer", Models.completion("much", 2)), "PARKED");
            String columns = "CHANNEL_KEY_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_, REASON_,"
                    + " ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_";
            lab.inbox.sql("insert into FLW_PUBSUB_INBOX (MESSAGE_ID_, " + columns + ") select concat('x', g), "
                    + columns + " from FLW_PUBSUB_INBOX cross join generate_series(1, 200) g where STATE_ = 'PARKED'");
            assertThat(detail(lab, "much"))
                    .as("the delivered one is too long ago")
                    .contains("Nothing is known")
                    .doesNotContain("was delivered on");
        }
    }
}
