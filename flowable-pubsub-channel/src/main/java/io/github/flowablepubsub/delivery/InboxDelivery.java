package io.github.flowablepubsub.delivery;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.inbox.AfterCommit;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.InboxRow;
import io.github.flowablepubsub.inbox.InboxSession;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.RowChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the oldest open message of a lane. One transaction locks the lane, reads the message, triggers its receivers and
 * writes what becomes of the row. A failure rolls all of it back, and a second transaction records it. Thread safe.
 */
final class InboxDelivery {

    private static final Duration LOCKED_ELSEWHERE = Duration.ofMillis(250);

    /** Until a large body is tried again while others take up the node's memory. */
    private static final Duration NO_MEMORY = Duration.ofMillis(250);

    /** So that any time that a person has written into a row can be waited for. */
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    /** How long the node that has marked a row may take to record that its delivery failed. */
    private static final Duration UNTIL_RECORDED = Duration.ofSeconds(1);

    /** Another node may hold the lane for a moment, only to see that the row is marked. */
    private static final int RECORD_TRIES = 5;

    private static final Outcome NODE_DIED = new Outcome(
            Reason.IN_WORK,
            "The node died, or lost the database, while the process was at work" + Reason.MESSAGES + "none");

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final DeliveryAttempt.Shared attempts;
    private final DeliveryReporter reporter;
    private final Rekeying rekeying;

    private final Consumer<Lane> relay;

    /** Rows that this node delivers now, each with the calls of {@link #markLongSteps} since then. */
    private final Map<Long, Integer> inWork = new ConcurrentHashMap<>();

    /** The bytes that rows wait for, so that a body is not inflated again each time that its row asks for room. */
    private final Map<Long, Long> neededBytes =
            CacheBuilder.newBuilder().maximumSize(50_000).<Long, Long>build().asMap();

    InboxDelivery(
            InboxTransactions transactions,
            ChannelRegistry channels,
            DeliveryAttempt.Shared attempts,
            DeliveryReporter reporter,
            Rekeying rekeying,
            Consumer<Lane> relay) {
        this.rekeying = rekeying;

        this.relay = relay;
        this.transactions = transactions;
        this.channels = channels;
        this.attempts = attempts;
        this.reporter = reporter;
    }

    /**
     * When a lane is to be looked at again.
     *
     * @param after zero for at once, null for when it is offered again
     */
    record Next(@Nullable Duration after, boolean wasEmpty) {

        static final Next IDLE = new Next(null, false);
        static final Next EMPTY = new Next(null, true);
        static final Next AGAIN = new Next(Duration.ZERO, false);

        static Next againIf(boolean more) {
            return more ? AGAIN : IDLE;
        }

        static Next in(Duration delay) {
            Duration atLeast = delay.compareTo(Duration.ZERO) > 0 ? delay : Duration.ofMillis(1);
            return new Next(atLeast.compareTo(LONGEST_PAUSE) < 0 ? atLeast : LONGEST_PAUSE, false);
        }
    }

    /** What the earlier transactions of one delivery have found out. */
    private static final class Progress {
        int tries = 1;

        /** The row is marked as in work, but nobody holds its lane. Its node has died, or is about to record a failure. */
        boolean foundAbandoned;

        /** Its node has had {@link #UNTIL_RECORDED}. */
        boolean waitedForItsNode;

        boolean rekeying;
        boolean keysRefused;
    }

    /**
     * Delivers the oldest open message of this lane.
     *
     * @return when to look at this lane again
     * @throws RuntimeException when the database failed; nothing is changed then
     */
    Next deliver(Lane lane) {
        Progress progress = new Progress();
        Next next = tryUntilRecorded(lane, progress);
        if (progress.foundAbandoned) {
            Uninterruptibles.sleepUninterruptibly(UNTIL_RECORDED);
            progress.waitedForItsNode = true;
            next = tryUntilRecorded(lane, progress);
        }
        return next;
    }

    private Next tryUntilRecorded(Lane lane, Progress progress) {
        RegisteredChannel channel = channels.find(lane.channel()).orElse(null);
        if (channel == null) {
            return Next.IDLE; // a node that knows the channel delivers it
        }
        for (; ; progress.tries++) {
            DeliveryAttempt attempt = new DeliveryAttempt(attempts, channel);
            progress.rekeying = false;
            try {
                Next next = attempt.inTransaction(
                        transactions, session -> deliverNext(session, channel, lane, attempt, progress));
                return reportAndLookAgain(attempt, next);
            } catch (RuntimeException | Error failure) {
                InboxRow row = attempt.row();
                boolean lastTry = progress.tries >= DeliveryAttempt.MAX_TRIES;
                if (row == null && DatabaseFailures.isDuplicateKey(failure)) {
                    return Next.AGAIN; // another node made the lane's lock row at the same moment
                } else if (row == null) {
                    throw failure;
                }
                // Another transaction may have taken the same new key, or the database cannot store it.
                boolean refused = DatabaseFailures.refusesValue(failure);
                if (!lastTry && progress.rekeying && (refused || DatabaseFailures.isDuplicateKey(failure))) {
                    progress.keysRefused = refused;
                } else if (lastTry || !attempt.lostRace(transactions, failure)) {
                    return recordFailure(channel, row, attempt.failure(failure));
                }
            } finally {
                attempt.close();
            }
        }
    }

    /**
     * Marks rows whose processes have been at work for more than a second; call it once a second. A process that takes all memory
     * kills its node. The next node finds the mark and counts a failure; without it, the message would kill one node after the other.
     */
    void markLongSteps() {
        inWork.replaceAll((row, calls) -> calls + 1);
        List<Long> rows =
                List.copyOf(Maps.filterValues(inWork, calls -> calls == 2).keySet());
        if (!rows.isEmpty()) {
            transactions.call(session -> session.inbox().markInWork(rows));
        }
    }

    private Next deliverNext(
            InboxSession session, RegisteredChannel channel, Lane lane, DeliveryAttempt attempt, Progress progress) {
        if (!session.lock(lane)) {
            return Next.in(LOCKED_ELSEWHERE);
        }
        LaneOrder order = new LaneOrder(session, lane, channel.config().policy());
        InboxRow row = order.candidate();
        if (row == null) {
            return Next.EMPTY;
        } else if (order.isHeldBack(row) && !Rekeying.isDue(row)) {
            return holdBack(session, row);
        } else if (row.untilDue().compareTo(Duration.ZERO) > 0) {
            return Next.in(row.untilDue());
        }
        // After the first try, the mark may be this node's own.
        if (row.reason() == Reason.IN_WORK && progress.tries == 1) {
            progress.foundAbandoned = true;
            return progress.waitedForItsNode
                    ? write(session, row, attempt, attempt.decide(session, row, NODE_DIED))
                    : Next.IDLE;
        } else if (!reserveMemory(session, row, attempt)) {
            return Next.in(NO_MEMORY);
        }
        if (Rekeying.isDue(row)) {
            progress.rekeying = true;
            Rekeying.Result result = inWork(
                    row,
                    () -> rekeying.apply(session, channel, row, attempt.load(session, row), !progress.keysRefused));
            progress.rekeying = false;
            if (result instanceof Rekeying.Rejected rejected) {
                return write(session, row, attempt, rejected.change());
            } else if (result instanceof Rekeying.Moved moved) {
                AfterCommit.run(() -> relay.accept(moved.lane()));
                return leaveOpen(session, row);
            } else if (order.isHeldBack(row)) {
                return holdBack(session, row);
            }
        }
        Outcome outcome = inWork(row, () -> attempt.correlate(session, row, order));
        if (outcome.equals(Outcome.NOT_NEXT)) {
            return leaveOpen(session, row);
        }
        return write(session, row, attempt, attempt.decide(session, row, outcome));
    }

    private boolean reserveMemory(InboxSession session, InboxRow row, DeliveryAttempt attempt) {
        if (!attempt.reserve(Math.max(row.bodyBytes(), neededBytes.getOrDefault(row.id(), 0L)))) {
            return false;
        }
        long bytes = attempt.bytesInMemory(session, row);
        if (attempt.reserve(bytes)) {
            neededBytes.remove(row.id());
            return true;
        }
        neededBytes.put(row.id(), bytes);
        return false;
    }

    private <T> T inWork(InboxRow row, Supplier<T> work) {
        inWork.put(row.id(), 0);
        try {
            return work.get();
        } finally {
            inWork.remove(row.id());
        }
    }

    private static Next holdBack(InboxSession session, InboxRow row) {
        session.inbox().holdBack(row);
        return Next.againIf(row.more());
    }

    private static Next leaveOpen(InboxSession session, InboxRow row) {
        session.inbox().unmark(row.id(), row.reason() == Reason.IN_WORK ? null : row.reason());
        return Next.AGAIN;
    }

    private static Next write(InboxSession session, InboxRow row, DeliveryAttempt attempt, RowChange change) {
        attempt.write(session, row, change);
        return next(row, change);
    }

    private static Next next(InboxRow row, RowChange change) {
        if (change.state() == MessageState.OPEN && change.nextAttempt() != null) {
            return Next.in(Duration.between(row.now(), change.nextAttempt()));
        }
        boolean mayHaveFreedOthers = row.othersWaiting() != InboxRow.OthersWaiting.NONE
                && change.state().isOutOfQueue();
        return Next.againIf(row.more() || mayHaveFreedOthers);
    }

    /** Records a failure. Leaves the row to whoever has changed it, or goes on holding its lane, by now. */
    private Next recordFailure(RegisteredChannel channel, InboxRow row, Outcome failure) {
        for (int tries = 1; ; tries++) {
            DeliveryAttempt failed = new DeliveryAttempt(attempts, channel);
            Next next = transactions.call(session -> {
                if (!session.lock(row.lane())) {
                    return Next.in(LOCKED_ELSEWHERE);
                }
                InboxRow current = session.inbox().oldestOpen(row.lane());
                if (current == null || !current.seen().equals(row.seen())) {
                    return Next.AGAIN;
                }
                return write(session, current, failed, failed.decide(session, current, failure));
            });
            boolean locked = failed.row() == null && !next.equals(Next.AGAIN);
            if (!locked || tries == RECORD_TRIES) {
                return reportAndLookAgain(failed, next);
            }
            Uninterruptibles.sleepUninterruptibly(LOCKED_ELSEWHERE);
        }
    }

    /**
     * Reports what was written, and looks once more whether a message must wait. A receiver may have subscribed after our look-up
     * and before our commit: it could not see the waiting row, and did not wake it.
     */
    private Next reportAndLookAgain(DeliveryAttempt attempt, Next next) {
        attempt.report(reporter);
        InboxRow row = attempt.row();
        if (row == null || !attempt.canGoOn(transactions)) {
            return next;
        }
        boolean opened = transactions.call(session -> session.inbox().open(row.id()));
        return opened ? Next.AGAIN : next;
    }
}
