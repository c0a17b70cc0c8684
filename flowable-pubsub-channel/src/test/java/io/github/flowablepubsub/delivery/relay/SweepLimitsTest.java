package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the sweep reaches the rows beyond each of its limits. No worker runs, so the lanes stay queued. */
@Tag("nothing-stops-the-rest")
class SweepLimitsTest {

    private static final ChannelId CHANNEL = new ChannelId("orders", "");
    private static final String LONG_DUE = "NEXT_ATTEMPT_ = current_timestamp - interval '1' hour";

    private static Lab lab;

    private final ManyRows rows = new ManyRows(lab.database);
    private final InboxTransactions transactions = RetentionTest.transactions(lab.node);
    private final LaneQueue lanes = new LaneQueue(10_000, (channel, busy) -> true);
    private final Sweep sweep =
            new Sweep(transactions, lanes, lane -> lane.orderKey().equals("busy"));

    @BeforeAll
    static void start() {
        lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setAutoStart(false));
    }

    @BeforeEach
    void clear() {
        lab.inbox.sql("truncate table FLW_PUBSUB_INBOX");
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    @Test
    void oneSweepCoversMoreChannelsThanOneQueryTakes() {
        int count = QueryLimits.of("delivery.relay.Sweep.CHANNELS_PER_QUERY") + 1;
        rows.messages("", count, "CHANNEL_KEY_ = 'c' || X");
        List<ChannelId> channels = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new ChannelId("c" + i, ""))
                .toList();

        sweep.offerDue(channels, false);

        assertThat(channels).allMatch(channel -> lanes.ready(channel) == 1);
    }

    @Test
    void aFullPageOfExpiredRowsIsABacklogThatTheNextSweepContinues() {
        rows.messages("orders", Sweep.PAGE + 1, "STATE_ = 'WAITING'", "REASON_ = 'NO_MATCH'", LONG_DUE);

        assertThat(sweepOnce(false).backlogs()).containsExactly(CHANNEL);
        assertThat(lab.database.rows("WAITING")).isOne();

        sweepOnce(false);
        assertThat(lab.database.rows("WAITING")).isZero();
    }

    @Test
    void theLanesBehindAFullPageOfOneKeyAreQueuedInKeyOrderOverSeveralSweeps() {
        int limit = QueryLimits.of("delivery.relay.Sweep.MAX_LANES_IN_KEY_ORDER");
        rows.messages("orders", Sweep.PAGE, "ORDER_KEY_ = 'a-slow-key'", LONG_DUE);
        rows.messages("orders", limit + 1);

        sweepOnce(false);
        assertThat(lanes.ready(CHANNEL)).isEqualTo(limit);

        sweepOnce(false);
        assertThat(lanes.ready(CHANNEL)).isEqualTo(limit + 2);
    }

    @Test
    @Tag("extended")
    void aLaneIsFoundBehindMoreRowsOfABusyInstanceThanTheSweepEverReads() throws InterruptedException {
        rows.messages("orders", QueryLimits.of("delivery.relay.Sweep.MAX_READ") + 1, "ORDER_KEY_ = 'busy'", LONG_DUE);
        rows.messages("orders", 1, "ORDER_KEY_ = 'free'");

        sweepOnce(false);

        assertThat(lanes.take(Duration.ZERO)).isEqualTo(new Lane(CHANNEL, "free"));
    }

    @Test
    void aLaneWithoutADueTimeIsFoundBeyondTheFirstPageOfOpenRows() throws InterruptedException {
        rows.messages("orders", UnscheduledRows.PAGE, "NEXT_ATTEMPT_ = current_timestamp + interval '1' hour");
        rows.messages("orders", 1, "ORDER_KEY_ = 'last'", "NEXT_ATTEMPT_ = null");

        sweepOnce(true);
        assertThat(lanes.ready(CHANNEL)).isZero();

        sweepOnce(false);
        assertThat(lanes.take(Duration.ZERO)).isEqualTo(new Lane(CHANNEL, "last"));
    }

    private Sweep.Pass sweepOnce(boolean full) {
        return sweep.offerDue(List.of(CHANNEL), full);
    }
}
