package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the queries that find waiting rows when their receiver appears, even if the relay was never notified of the
 * receiver (guarantee "no missed wake-up").
 */
interface WakeUpContract {

    InboxFixture fixture();

    @Test
    default void waitingRowsArePagedByRowId() {
        ChannelId channel = fixture().newChannel();
        List<Long> rows = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            rows.add(fixture().waiting(channel, "p" + i, "e", null));
        }
        long first = rows.get(0);
        assertThat(pageEnd(first - 1, 2)).isEqualTo(rows.get(1));
        assertThat(pageEnd(rows.get(1), 2)).isEqualTo(rows.get(2));
        assertThat(pageEnd(rows.get(2), 2)).isNull();
    }

    private @Nullable Long pageEnd(long after, int limit) {
        return fixture().call(session -> session.inbox().waitingPageEnd(Reason.NO_MATCH, after, limit));
    }

    @Test
    default void onlyUnlockedWaitingRowsAreReopened() throws Exception {
        ChannelId channel = fixture().newChannel();
        long held = fixture().waiting(channel, "held", "e", null);
        long free = fixture().waiting(channel, "free", "e", null);
        long open = fixture().stored(channel, "open", "open", "e");
        CountDownLatch locked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Future<Boolean> holder = fixture().callElsewhere(session -> {
            boolean opened = session.inbox().open(held);
            locked.countDown();
            StoreContract.await(release);
            return opened;
        });
        StoreContract.await(locked);
        try {
            Future<List<Long>> opened =
                    fixture().callElsewhere(session -> session.inbox().openUnlocked(List.of(free, held, open)));
            assertThat(opened.get(1, TimeUnit.MINUTES)).containsExactly(free);
        } finally {
            release.countDown();
        }
        assertThat(holder.get(20, TimeUnit.SECONDS)).isTrue();
        assertThat(fixture().inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "'"))
                .extracting(InboxTable.Row::state)
                .containsOnly("OPEN");
    }

    @Test
    default void waitingRowsAreFoundByTheEventAndCorrelationKeyOfAnEventSubscription() {
        ChannelId channel = fixture().newChannel();
        List<Long> rows = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            long row = fixture().waiting(channel, "w" + i, "wake", null);
            rows.add(row);
            List<String> configurations = List.of("conf" + i % 2, "both", "*");
            fixture().call(session -> session.inbox().addMatchKeys(row, "wake", configurations));
        }
        assertThat(waitingFor("wake", "conf0", 0, 10)).containsExactly(rows.get(0), rows.get(2), rows.get(4));
        assertThat(waitingFor("wake", "both", rows.get(1), 2)).containsExactly(rows.get(2), rows.get(3));
        assertThat(waitingFor("wake", "*", 0, 10)).as("one without correlation").isEqualTo(rows);
        assertThat(waitingFor("Wake", "both", 0, 10)).as("another event").isEmpty();
        assertThat(waitingFor("wake", "Both", 0, 10))
                .as("another configuration")
                .isEmpty();

        fixture().inbox.sql("update FLW_PUBSUB_INBOX set REASON_ = 'HELD_BACK' where ID_ = " + rows.get(0));
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN' where ID_ = " + rows.get(2));
        fixture().call(session -> session.inbox().removeMatchKeys(List.of(rows.get(4))));
        assertThat(waitingFor("wake", "conf0", 0, 10)).isEmpty();
    }

    private List<Long> waitingFor(String event, String configuration, long after, int limit) {
        return fixture().call(session -> session.inbox().waitingFor(event, configuration, after, limit).stream()
                .map(WaitingRow::id)
                .toList());
    }

    @Test
    default void aQueryFindsEventSubscriptionsWhoseMatchingMessageIsStillWaiting() {
        fixture().node.deployEvents(Map.of("e.event", Models.EVENT)).deployProcess(Models.PROCESS);
        String instance = fixture()
                .node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "missed"))
                .getId();
        String configuration = fixture()
                .database
                .strings("select CONFIGURATION_ from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = '" + instance + "'")
                .get(0);
        String subscription = fixture()
                .database
                .strings("select ID_ from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = '" + instance + "'")
                .get(0);
        ChannelId channel = fixture().newChannel();
        long match = fixture().waiting(channel, "match", "orderCompleted", null);
        long other = fixture().waiting(channel, "other", "orderCompleted", null);
        fixture().call(session -> session.inbox().addMatchKeys(match, "orderCompleted", List.of(configuration)));
        fixture().call(session -> session.inbox().addMatchKeys(other, "orderCompleted", List.of("other")));
        // Resets the row on each try, because the new event subscription may still cause the row to be reopened.
        await().untilAsserted(() -> {
            fixture()
                    .inbox
                    .sql("update FLW_PUBSUB_INBOX set STATE_ = 'WAITING', REASON_ = 'NO_MATCH' where ID_ = " + match);
            List<EngineMapper.Subscribed> missed =
                    fixture().call(session -> session.inbox().missedWakeUps(match - 1, other));
            assertThat(missed)
                    .containsExactly(new EngineMapper.Subscribed("orderCompleted", configuration, subscription));
        });
        assertThat((List<?>) fixture().call(session -> session.inbox().missedWakeUps(match, other)))
                .isEmpty();
        fixture().database.update("update ACT_RU_EVENT_SUBSCR set TENANT_ID_ = 'north'");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set TENANT_ID_ = 'south' where ID_ = " + match);
        assertThat((List<?>) fixture().call(session -> session.inbox().missedWakeUps(match - 1, other)))
                .as("another tenant's")
                .isEmpty();
    }

    @Test
    default void aQueryFindsRowsMarkedAsHeldBackThatNoOlderMessageBlocksAnyMore() {
        ChannelId channel = fixture().newChannel();
        long before = fixture().stored(channel, "before", "key", "e");
        long held = fixture().stored(channel, "held", "key", "e");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = 'WAITING', REASON_ = 'HELD_BACK' where ID_ = " + held);
        assertThat(orphans(held)).isEmpty();
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set EVENT_KEY_ = 'E' where ID_ = " + before);
        assertThat(orphans(held)).containsExactly(held);
        fixture()
                .inbox
                .sql(
                        "update FLW_PUBSUB_INBOX set EVENT_KEY_ = 'e', STATE_ = 'WAITING', REASON_ = 'NO_MATCH' where ID_ = "
                                + before);
        assertThat(orphans(held)).isEmpty();
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where ID_ = " + before);
        assertThat(orphans(held)).containsExactly(held);
    }

    private List<Long> orphans(long held) {
        return fixture().call(session -> session.inbox().heldBackWithoutPredecessor(held - 1, held).stream()
                .map(WaitingRow::id)
                .toList());
    }
}
