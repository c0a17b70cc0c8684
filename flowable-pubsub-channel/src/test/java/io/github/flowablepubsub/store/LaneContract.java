package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxSession.Claim;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the locking of a lane, which is the messages of one order key. Only one transaction at a time holds the lock,
 * and that transaction sees the previous holder's changes. An inbox row is updated only if it has not changed since it
 * was read.
 */
interface LaneContract {

    RowChange DONE = RowChange.done(null);
    RowChange WAITING = RowChange.waiting(Reason.NO_MATCH, InboxFixture.NOON.plusYears(50), null, null);

    InboxFixture fixture();

    @Test
    default void onlyTheOrderKeyLockedByAnotherTransactionIsSkipped() throws Exception {
        ChannelId channel = fixture().newChannel();
        store(InboxFixture.message(channel, "1", "key"), InboxFixture.message(channel, "2", "KEY"));
        CountDownLatch locked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Future<List<String>> holder = fixture().callElsewhere(session -> {
            List<String> lane = session.inbox().lockLane(new Lane(channel, "key"));
            locked.countDown();
            StoreContract.await(release);
            return lane;
        });
        StoreContract.await(locked);
        try {
            Future<List<String>> skipped =
                    fixture().callElsewhere(session -> session.inbox().lockLane(new Lane(channel, "key")));
            assertThat(skipped.get(1, TimeUnit.MINUTES)).isEmpty();
            Future<List<String>> other =
                    fixture().callElsewhere(session -> session.inbox().lockLane(new Lane(channel, "KEY")));
            assertThat(other.get(1, TimeUnit.MINUTES)).containsExactly("KEY");
        } finally {
            release.countDown();
        }
        assertThat(holder.get(20, TimeUnit.SECONDS)).containsExactly("key");
        assertThat(lock(channel, "key")).as("after the commit").containsExactly("key");
    }

    @Test
    default void anOrderKeyWithoutALockRowCannotBeLocked() {
        ChannelId channel = fixture().newChannel();
        assertThat(lock(channel, "gone")).isEmpty();
        assertThat((List<?>) fixture().call(session -> session.inbox().existingLanes(channel, List.of("gone"))))
                .isEmpty();
        fixture().call(session -> session.inbox().createLanes(List.of(new Lane(channel, "gone"))));
        assertThat(lock(channel, "gone")).containsExactly("gone");
    }

    @Test
    default void onlyTheTransactionThatLocksAnOrderKeyGetsItsMessage() throws Exception {
        ChannelId channel = fixture().newChannel();
        store(InboxFixture.message(channel, "1", "key"), InboxFixture.message(channel, "2", "key"));
        Lane lane = new Lane(channel, "key");
        CountDownLatch claimed = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Future<Boolean> holder = fixture().callElsewhere(session -> {
            InboxRow row = session.claim(lane).row();
            claimed.countDown();
            StoreContract.await(release);
            return session.change(row, RowChange.delivered(Triggered.NONE));
        });
        StoreContract.await(claimed);
        try {
            assertThat(claim(lane)).isEqualTo(Claim.NOT_LOCKED);
        } finally {
            release.countDown();
        }
        assertThat(holder.get(20, TimeUnit.SECONDS)).isTrue();
        InboxRow next = claim(lane).row();
        assertThat(next.messageId()).isEqualTo("2");
        assertThat(next.publishedAt()).isEqualTo(InboxFixture.NOON);
    }

    @Test
    default void claimingALaneWithoutALockRowFailsButCreatesTheRow_soTheNextClaimSucceeds() {
        Lane lane = new Lane(fixture().newChannel(), "gone");
        assertThat(claim(lane)).isEqualTo(Claim.NOT_LOCKED);
        assertThat(claim(lane)).isEqualTo(new Claim(true, null));
    }

    @Test
    default void aSessionKnowsThatItHasCreatedALockRow_soTheNextClaimNeedsNoDelay() {
        Lane lane = new Lane(fixture().newChannel(), "gone");
        assertThat(createsLockRow(lane)).isTrue();
        assertThat(createsLockRow(lane)).isFalse();
    }

    private boolean createsLockRow(Lane lane) {
        return fixture().call(session -> !session.claim(lane).locked() && session.hasCreatedLane());
    }

    private Claim claim(Lane lane) {
        return fixture().call(session -> session.claim(lane));
    }

    @Test
    default void markingARowDeliveredWritesTheSameColumnsAsTheGeneralUpdate() {
        ChannelId channel = fixture().newChannel();
        long general = fixture().stored(channel, "1", "general", "event");
        long marked = fixture().stored(channel, "2", "marked", "event");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set REASON_ = 'IN_WORK', LAST_ERROR_ = 'earlier', FINISHED_BY_ = 'anna',"
                        + " EXPIRES_AT_ = RECEIVED_AT_, FAILED_SINCE_ = RECEIVED_AT_, WAITING_SINCE_ = RECEIVED_AT_,"
                        + " ALARMED_AT_ = RECEIVED_AT_ where CHANNEL_KEY_ = '" + channel.key() + "'");
        Triggered triggered =
                new Triggered(List.of(Triggered.Receiver.withoutCaller("instance", "activity", "definition")));
        InboxRow row = fixture().head(channel, "marked");
        Function<InboxSession, Integer> mark = session -> session.inbox().markDelivered(row.seen(), 1, triggered, 0);

        assertThat(change(general, 0, RowChange.delivered(triggered))).isEqualTo(1);
        assertThat(fixture().call(mark)).isEqualTo(1);

        assertThat(fixture().call(mark)).as("twice").isZero();
        assertThat(fixture().row(marked).state()).isEqualTo("DONE");
        String columns = "STATE_ REASON_ ATTEMPTS_ EXPIRES_AT_ FAILED_SINCE_ LAST_ERROR_ INSTANCE_ID_ TRIGGERED_"
                + " WAITING_SINCE_ ALARMED_AT_ FINISHED_BY_";
        for (String column : columns.split(" ", -1)) {
            String query = "select " + column + " from FLW_PUBSUB_INBOX where FINISHED_AT_ is not null and ID_ = ";
            assertThat(fixture().database.strings(query + marked))
                    .as(column)
                    .isEqualTo(fixture().database.strings(query + general));
        }
    }

    private List<String> lock(ChannelId channel, String key) {
        return fixture().call(session -> session.inbox().lockLane(new Lane(channel, key)));
    }

    @Test
    default void theMessagesOfALaneAreOrderedByPublishTimeAndThenByArrival() {
        ChannelId channel = fixture().newChannel();
        OffsetDateTime noon = InboxFixture.NOON;
        store(
                InboxFixture.message(channel, "late", "key", "event", noon.plusNanos(1000)),
                InboxFixture.message(channel, "other lane", "other", "event", noon.minusYears(1)),
                InboxFixture.message(channel, "same moment, first received", "key", "event", noon));
        store(InboxFixture.message(channel, "same moment, then received", "key", "event", noon));
        store(InboxFixture.message(channel, "early", "key", "event", noon.minusNanos(1000)));
        List<String> order = new ArrayList<>();
        for (InboxRow head = head(channel); head != null; head = head(channel)) {
            order.add(head.messageId());
            assertThat(head.hasSuccessor()).isEqualTo(order.size() < 4);
            assertThat(change(head.id(), 0, DONE)).isEqualTo(1);
        }
        assertThat(order).containsExactly("early", "same moment, first received", "same moment, then received", "late");
    }

    private @Nullable InboxRow head(ChannelId channel) {
        return fixture().call(session -> session.inbox().oldestOpen(new Lane(channel, "key")));
    }

    private int change(long id, int attempts, RowChange change) {
        return fixture().call(session -> InboxFixture.change(session, id, attempts, change));
    }

    private void store(NewMessage... messages) {
        fixture().store(messages[0].lane().channel(), List.of(messages));
    }

    @Test
    default void aRowThatChangedSinceItWasReadIsNotUpdated() {
        ChannelId channel = fixture().newChannel();
        store(InboxFixture.message(channel, "1", "key"));
        long id = fixture().head(channel, "key").id();
        assertThat(change(id, 1, DONE)).as("attempts are not as read").isZero();
        for (String state : List.of("WAITING", "PARKED", "DONE", "DISCARDED")) {
            fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = '" + state + "' where ID_ = " + id);
            assertThat(change(id, 0, DONE)).as(state).isZero();
        }
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN' where ID_ = " + id);
        assertThat(change(id, 0, DONE)).isEqualTo(1);
        assertThat(change(id, 0, DONE)).as("twice").isZero();
        assertThat(fixture().row(id).state()).isEqualTo("DONE");
        assertThat(fixture().row(id).attempts()).isEqualTo(1);
        assertThat(fixture().database.count("FLW_PUBSUB_INBOX", "FINISHED_AT_ is not null and ID_ = " + id))
                .isEqualTo(1);
    }

    /**
     * The pool's default is REPEATABLE READ. If the plugin kept that isolation level, the second transaction would read
     * a snapshot from before it got the lock.
     */
    @Test
    default void theNextLockHolderSeesThePreviousHoldersChanges() throws Exception {
        ChannelId channel = fixture().newChannel();
        store(InboxFixture.message(channel, "1", "key"), InboxFixture.message(channel, "2", "key"));
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch finished = new CountDownLatch(1);
        Future<@Nullable InboxRow> second = fixture().callElsewhere(session -> {
            session.inbox().existingLanes(channel, List.of("key"));
            session.inbox().oldestOpen(new Lane(channel, "key"));
            begun.countDown();
            StoreContract.await(finished);
            session.inbox().lockLane(new Lane(channel, "key"));
            return session.inbox().oldestOpen(new Lane(channel, "key"));
        });
        StoreContract.await(begun);
        InboxRow first = fixture().head(channel, "key");
        assertThat(first.messageId()).isEqualTo("1");
        change(first.id(), 0, DONE);
        finished.countDown();
        assertThat(second.get(20, TimeUnit.SECONDS))
                .extracting(InboxRow::messageId)
                .isEqualTo("2");
    }

    /** As after a crash, nothing is committed, the lock is released, and the row is unchanged. */
    @Test
    default void aFailedTransactionReleasesTheLaneLockAndLeavesTheInboxRowUnchanged() {
        ChannelId channel = fixture().newChannel();
        store(InboxFixture.message(channel, "1", "key"));
        long id = fixture().head(channel, "key").id();
        Function<InboxSession, Integer> failing = session -> {
            session.inbox().lockLane(new Lane(channel, "key"));
            InboxFixture.change(session, id, 0, DONE);
            session.inbox().addMatchKeys(id, "event", List.of("c"));
            throw new IllegalStateException("the process failed");
        };
        assertThat(catchThrowable(() -> fixture().call(failing))).hasMessageContaining("the process failed");
        assertThat(lock(channel, "key")).hasSize(1);
        assertThat(fixture().row(id).state()).isEqualTo("OPEN");
        assertThat(fixture().row(id).attempts()).isZero();
        assertThat(fixture().database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + id))
                .isZero();
    }

    @Test
    default void aWaitingMessageHoldsBackLaterMessagesOfItsEvent_whichAreReleasedOneByOne() {
        ChannelId channel = fixture().newChannel();
        OffsetDateTime noon = InboxFixture.NOON;
        store(
                InboxFixture.message(channel, "waiting", "key", "a", noon),
                InboxFixture.message(channel, "other event", "key", "b", noon),
                InboxFixture.message(channel, "same moment", "key", "a", noon),
                InboxFixture.message(channel, "later", "key", "a", noon.plusNanos(1000)),
                InboxFixture.message(channel, "other case", "key", "A", noon.plusNanos(1000)),
                InboxFixture.message(channel, "no event", "key", null, noon.plusNanos(1000)));
        InboxRow waiting = fixture().head(channel, "key");
        assertThat(waiting.messageId()).isEqualTo("waiting");
        change(waiting.id(), 0, WAITING);
        InboxRow other = fixture().head(channel, "key");
        assertThat(other.messageId()).isEqualTo("other event");
        assertThat(other.isBehindSameEvent()).isFalse();
        change(other.id(), 0, DONE);
        InboxRow blocked = fixture().head(channel, "key");
        assertThat(blocked.messageId()).isEqualTo("same moment");
        assertThat(blocked.isBehindSameEvent()).isTrue();
        fixture().call(session -> {
            session.holdBack(blocked);
            return blocked;
        });
        assertThat(states(channel))
                .containsExactly(
                        "waiting WAITING NO_MATCH",
                        "other event DONE null",
                        "same moment WAITING HELD_BACK",
                        "later WAITING HELD_BACK",
                        "other case OPEN null",
                        "no event OPEN null");
        assertThat(oldestHeldBack(channel, "a")).isEqualTo(blocked.id());
        assertThat(oldestHeldBack(channel, "A")).isNull();

        assertThat((boolean) fixture().call(session -> session.inbox().open(waiting.id())))
                .isTrue();
        assertThat((boolean) fixture().call(session -> session.inbox().open(waiting.id())))
                .as("twice")
                .isFalse();
        change(waiting.id(), 1, DONE);
        assertThat((boolean) fixture().call(session -> session.inbox().open(blocked.id())))
                .isTrue();
        assertThat(fixture().head(channel, "key").messageId()).isEqualTo("same moment");
        assertThat(fixture().head(channel, "key").mayHaveWaited())
                .as("it releases the next")
                .isTrue();
    }

    private List<String> states(ChannelId channel) {
        return fixture().inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "'").stream()
                .map(row -> row.messageId() + " " + row.state() + " " + row.reason())
                .toList();
    }

    private @Nullable Long oldestHeldBack(ChannelId channel, String event) {
        return fixture().call(session -> session.inbox().oldestHeldBack(new Lane(channel, "key"), event));
    }
}
