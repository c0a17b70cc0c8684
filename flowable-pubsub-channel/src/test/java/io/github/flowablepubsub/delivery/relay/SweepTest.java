package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the delivery of messages that only the periodic sweep finds, because another node stored them or an operator
 * changed them by SQL.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-at-a-time")
class SweepTest {

    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
        lab.channel("many", "{}");
        lab.channel("hand", "{}");
        lab.channel("suspended", "{}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    /**
     * Inserts {@code messages} inbox rows for each of {@code keys} order keys, without notifying the relay, as if
     * another node had stored them.
     */
    private void store(String channel, String name, int keys, int messages) {
        store(channel, name, keys, messages, "'OPEN', CURRENT_TIMESTAMP");
    }

    private void store(String channel, String name, int keys, int messages, String stateAndNextAttempt) {
        String key = "'" + name + "' || mod(n.X, " + keys + ")";
        assertThat(lab.inbox.sql("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_,"
                        + " CORRELATION_KEY_, ORDER_KEY_, STATE_, NEXT_ATTEMPT_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_,"
                        + " RECEIVED_AT_) select '" + channel + "', '" + name
                        + "-' || n.X, 'h', 'orderCompleted', "
                        + key + ", " + key + ", " + stateAndNextAttempt + ", '{\"auftragId\": \"' || " + key
                        + " || '\"}', '{}', dateadd(second, n.X, CURRENT_TIMESTAMP), CURRENT_TIMESTAMP"
                        + " from system_range(1, " + keys * messages + ") n"))
                .isEqualTo(keys * messages);
    }

    /**
     * The messages that are held back behind failing messages fill whole pages of the sweep's query. The sweep must
     * still reach the deliverable message after them.
     */
    @Test
    void manyOrderKeysInBackoffDoNotStarveTheMessageOfAnotherOrderKey() {
        int keys = 30;
        lab.inbox.sql(
                "insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_, STATE_, ATTEMPTS_,"
                        + " NEXT_ATTEMPT_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) select 'many', 'first-' || n.X, 'h',"
                        + " 'locked' || mod(n.X, " + keys + "), 'OPEN', 1, dateadd(hour, 1, CURRENT_TIMESTAMP), '{}',"
                        + " dateadd(day, -1, CURRENT_TIMESTAMP), CURRENT_TIMESTAMP from system_range(1, " + keys
                        + ") n");
        store("many", "locked", keys, 40);
        String instance = lab.startOrder("order-fulfilment", "trailing0");
        store("many", "trailing", 1, 1);
        lab.inbox.messageInState("trailing-1", "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(lab.inbox.rows("ORDER_KEY_ like 'locked%' and STATE_ <> 'OPEN'"))
                .isEmpty();
    }

    /** The delay until the year 9999 overflows a {@code long} of nanoseconds. */
    @Test
    void aMessagePostponedToTheYear9999DoesNotBlockOtherOrderKeys() {
        int moreThanThreads = 8;
        store("suspended", "for-ever", moreThanThreads, 1, "'OPEN', TIMESTAMP '9999-12-31 00:00:00'");
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = dateadd(day, -1, PUBLISHED_AT_) where CHANNEL_KEY_ = 'suspended'");
        for (int i = 0; i < moreThanThreads; i++) {
            lab.inbox.messageInState(lab.publish("suspended", Models.completion("for-ever" + i, 1)), "OPEN");
        }
        String instance = lab.startOrder("order-fulfilment", "next");
        lab.inbox.messageInState(lab.publish("suspended", Models.completion("next", 1)), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(lab.node.pubsub.isRelayRunning()).isTrue();
    }

    @Test
    @Tag("extended")
    void aRowInsertedBySqlWithoutANextAttemptTimeOrReasonIsStillDelivered() {
        lab.startOrder("order-fulfilment", "without-time0");
        store("hand", "without-time", 1, 1, "'OPEN', null");
        lab.inbox.messageInState("without-time-1", "DONE");

        lab.startOrder("order-fulfilment", "without-reason0");
        store("hand", "without-reason", 1, 1, "'WAITING', null");
        lab.inbox.messageInState("without-reason-1", "DONE");
    }
}
