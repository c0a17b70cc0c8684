package io.github.flowablepubsub.delivery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxSession.Claim;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.RowChange;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the oldest open message of a lane. One transaction locks the lane, reads the message, triggers its receivers
 * and updates the row. A failure rolls all of it back, and a second transaction records the failure. Thread safe.
 */
@Internal
public final class InboxDelivery {

    private static final Duration LOCKED_ELSEWHERE = Duration.ofMillis(250);

    /**
     * Caps the delay until a lane's next visit, so that a far-future time written by manual SQL cannot overflow the
     * timer.
     */
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    /**
     * The grace period in which the node that marked a row {@code IN_WORK} can record its failure, before it is
     * presumed to have crashed.
     */
    private static final Duration UNTIL_RECORDED = Duration.ofSeconds(1);

    /**
     * How often to try locking the lane to record a failure. Another node may hold the lock briefly, only to find the
     * row marked {@code IN_WORK}.
     */
    private static final int RECORD_TRIES = 5;

    private static final Outcome NODE_DIED = Outcome.undelivered(
            Reason.IN_WORK,
            "The node died, or lost the database, while the process was at work" + Reason.MESSAGES + "none");

    private final InboxTransactions transactions;

    private final DeliveryContext context;

    private final Rekeying rekeying;

    private final Consumer<Lane> relay;

    private final MemoryWaits memoryWaits;

    public InboxDelivery(DeliveryContext context, Rekeying rekeying, MemoryWaits memoryWaits, Consumer<Lane> relay) {
        this.context = context;
        this.transactions = context.transactions();
        this.rekeying = rekeying;
        this.memoryWaits = memoryWaits;
        this.relay = relay;
    }

    /** The result of one visit to a lane. */
    public enum Visit {
        /** The lane has no open message. */
        EMPTY,
        /**
         * The lane made no progress, for example because it is locked, or its message is not due or waits for memory.
         */
        UNCHANGED,
        /** A row of the lane was changed. */
        PROGRESS
    }

    /**
     * The result of a visit to a lane, and when to visit it again.
     *
     * @param after the delay until the next visit; zero for at once, null for only when the lane is offered again
     */
    public record Next(@Nullable Duration after, Visit visit) {

        static final Next IDLE = new Next(null, Visit.UNCHANGED);
        static final Next EMPTY = new Next(null, Visit.EMPTY);
        static final Next AGAIN = new Next(Duration.ZERO, Visit.UNCHANGED);

        static Next againIf(boolean more) {
            return more ? AGAIN : IDLE;
        }

        public static Next in(Duration delay) {
            Duration atLeast = delay.compareTo(Duration.ZERO) > 0 ? delay : Duration.ofMillis(1);
            return new Next(atLeast.compareTo(LONGEST_PAUSE) < 0 ? atLeast : LONGEST_PAUSE, Visit.UNCHANGED);
        }

        Next afterProgress() {
            return new Next(after, Visit.PROGRESS);
        }
    }

    /** The state that the transactions of one visit to a lane share. */
    private static final class Progress {
        final BodyReservation memory;
        final InWorkMark mark = new InWorkMark();
        int tries = 1;

        /**
         * Whether the row was marked {@code IN_WORK} although the lane was not locked. The node that marked it has
         * crashed, or is about to record a failure.
         */
        boolean foundAbandoned;

        /** Whether the grace period for the node that marked the row {@code IN_WORK} has passed. */
        boolean waitedForItsNode;

        boolean rekeying;
        boolean keysRefused;

        Progress(BodyReservation memory) {
            this.memory = memory;
        }
    }

    /**
     * Delivers the oldest open message of a lane.
     *
     * @return when to visit the lane again
     * @throws RuntimeException if the database fails, so that no outcome can be recorded or followed up
     */
    public Next deliver(Lane lane) {
        Progress progress = new Progress(memoryWaits.claim(lane));
        boolean waitsForMemory = false;
        Next next;
        try {
            next = tryUntilRecorded(lane, progress);
            if (progress.foundAbandoned) {
                Uninterruptibles.sleepUninterruptibly(UNTIL_RECORDED);
                progress.waitedForItsNode = true;
                next = tryUntilRecorded(lane, progress);
            }
        } catch (BodyReservation.NotGrantedException e) {
            waitsForMemory = true;
            next = Next.IDLE;
        } finally {
            if (waitsForMemory) {
                memoryWaits.keep(lane, progress.memory);
            } else {
                progress.memory.close();
            }
        }
        progress.mark.removeLeftover(transactions);
        return next;
    }

    private Next tryUntilRecorded(Lane lane, Progress progress) {
        RegisteredChannel channel = context.channels().find(lane.channel()).orElse(null);
        if (channel == null) {
            return Next.IDLE; // left to a node that knows the channel
        }
        for (; ; progress.tries++) {
            DeliveryAttempt attempt = new DeliveryAttempt(context, channel, progress.memory);
            progress.rekeying = false;
            try {
                return reportAndLookAgain(attempt, tryOnce(channel, lane, attempt, progress));
            } catch (BodyReservation.NotGrantedException e) {
                throw e;
            } catch (RuntimeException | Error failure) {
                InboxRow row = attempt.row();
                boolean lastTry = progress.tries >= DeliveryAttempt.MAX_TRIES;
                if (row == null && DatabaseFailures.isDuplicateKey(failure)) {
                    return Next.AGAIN; // another node created the lane's lock row concurrently
                } else if (row == null) {
                    throw failure;
                }
                // Rekeying fails if another transaction has taken the same new key, or if the database cannot store it.
                boolean refused = DatabaseFailures.refusesValue(failure);
                if (!lastTry && progress.rekeying && (refused || DatabaseFailures.isDuplicateKey(failure))) {
                    progress.keysRefused = refused;
                } else if (lastTry || !attempt.lostRace(transactions, failure)) {
                    return recordFailure(channel, row, attempt.failure(failure), progress);
                }
            }
        }
    }

    private Next tryOnce(RegisteredChannel channel, Lane lane, DeliveryAttempt attempt, Progress progress) {
        try {
            return attempt.inTransaction(
                    transactions, session -> deliverNext(session, channel, lane, attempt, progress));
        } finally {
            progress.mark.endOf(attempt);
        }
    }

    private Next deliverNext(
            InboxSession session, RegisteredChannel channel, Lane lane, DeliveryAttempt attempt, Progress progress) {
        LaneOrder order = new LaneOrder(session, lane, channel);
        Claim claim = progress.mark.isSet() || LaneOrder.holdsBackAcrossEvents(channel)
                ? claimInSteps(session, lane, order, progress.mark)
                : session.claim(lane);
        InboxRow row = claim.row();
        if (!claim.locked()) {
            return Next.in(LOCKED_ELSEWHERE);
        } else if (row == null) {
            return Next.EMPTY;
        } else if (order.isHeldBack(row) && !Rekeying.isDue(row)) {
            return holdBack(session, row);
        } else if (row.untilDue().compareTo(Duration.ZERO) > 0) {
            return Next.in(row.untilDue());
        }
        if (row.reason() == Reason.IN_WORK) {
            progress.foundAbandoned = true;
            return progress.waitedForItsNode
                    ? write(session, row, attempt, attempt.decide(session, row, NODE_DIED))
                    : Next.IDLE;
        }
        attempt.reserveMemory(session, row);
        attempt.begin(row);
        if (Rekeying.isDue(row)) {
            progress.rekeying = true;
            Rekeying.Result result =
                    rekeying.apply(session, channel, row, attempt.load(session, row), !progress.keysRefused);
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
        Outcome outcome = attempt.correlate(session, row, order);
        if (outcome instanceof Outcome.NotNext) {
            return leaveOpen(session, row);
        }
        return write(session, row, attempt, attempt.decide(session, row, outcome));
    }

    /** Claims a lane whose rows have to be updated between taking the lock and reading the next message. */
    private static Claim claimInSteps(InboxSession session, Lane lane, LaneOrder order, InWorkMark mark) {
        if (!session.lock(lane)) {
            return Claim.NOT_LOCKED;
        }
        mark.remove(session);
        return new Claim(true, order.candidate());
    }

    private static Next holdBack(InboxSession session, InboxRow row) {
        session.inbox().holdBack(row);
        return Next.againIf(row.more()).afterProgress();
    }

    /**
     * Leaves a row open for another visit. Removes its {@code IN_WORK} mark in the same transaction, before another
     * node can mistake the mark for a crash.
     */
    private static Next leaveOpen(InboxSession session, InboxRow row) {
        session.inbox().unmark(row.seen(), row.reason());
        return Next.AGAIN;
    }

    private static Next write(InboxSession session, InboxRow row, DeliveryAttempt attempt, RowChange change) {
        attempt.write(session, row, change);
        return next(row, change).afterProgress();
    }

    private static Next next(InboxRow row, RowChange change) {
        if (change.state() == MessageState.OPEN && change.nextAttempt() != null) {
            return Next.in(Duration.between(row.now(), change.nextAttempt()));
        }
        boolean mayHaveFreedOthers = row.othersWaiting() != InboxRow.OthersWaiting.NONE
                && change.state().isOutOfQueue();
        return Next.againIf(row.more() || mayHaveFreedOthers);
    }

    /**
     * Records a failed attempt on its row, even if the channel was paused meanwhile. Records nothing if the row has
     * changed since, or if the lane stays locked.
     */
    private Next recordFailure(RegisteredChannel channel, InboxRow row, Outcome failure, Progress progress) {
        for (int tries = 1; ; tries++) {
            DeliveryAttempt failed = new DeliveryAttempt(context, channel, progress.memory);
            Next next = transactions.call(session -> {
                if (!session.lock(row.lane())) {
                    return Next.in(LOCKED_ELSEWHERE);
                }
                progress.mark.remove(session);
                InboxRow current = session.inbox().openRow(row.lane().channel(), row.orderKey(), row.id());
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
     * Reports the row change, and reopens a message that was left waiting if it has a receiver by now. A receiver that
     * subscribed between the search and the commit could not see the waiting row, and did not wake it.
     */
    private Next reportAndLookAgain(DeliveryAttempt attempt, Next next) {
        attempt.report(context.reporter());
        InboxRow row = attempt.row();
        if (row == null || !attempt.canGoOn(transactions)) {
            return next;
        }
        boolean opened = transactions.call(session -> session.inbox().open(row.id()));
        return opened ? Next.AGAIN.afterProgress() : next;
    }
}
