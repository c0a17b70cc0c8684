package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.correlation.InstanceBusyException;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.LostRaceException;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.delivery.DeliveryAttempt.Phase;
import io.github.flowablepubsub.inbox.FailureKind;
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
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the oldest open message of a lane. One transaction locks the lane, reads the message, triggers its receivers
 * and updates the row. A failure rolls all of it back, and a second transaction records the failure. Thread safe.
 */
@Internal
public final class InboxDelivery {

    private static final Logger log = LoggerFactory.getLogger(InboxDelivery.class);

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
    private final InstanceWaits instanceWaits;

    /**
     * The outcomes of rows whose delivery the database has timed out on this node, by row id. Such a timeout releases the
     * lane while the step still runs, which looks like a crash when it happens to another node.
     */
    private final Cache<Long, Outcome> timedOut = CacheBuilder.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(LONGEST_PAUSE)
            .build();

    public InboxDelivery(DeliveryContext context, Rekeying rekeying, MemoryWaits memoryWaits, InstanceWaits instanceWaits, Consumer<Lane> relay) {
        this.context = context;
        this.transactions = context.transactions();
        this.rekeying = rekeying;
        this.memoryWaits = memoryWaits;
        this.instanceWaits = instanceWaits;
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

    /**
     * Delivers the oldest open message of a lane.
     *
     * @return when to visit the lane again
     * @throws RuntimeException if the database fails, so that no outcome can be recorded or followed up
     */
    public Next deliver(Lane lane) {
        BodyReservation memory = memoryWaits.claim(lane);
        InWorkMark mark = new InWorkMark();
        boolean waitsForMemory = false;
        InstanceBusyException busy = null;
        Next next;
        try {
            next = context.channels()
                    .find(lane.channel())
                    .map(channel -> new LaneVisit(channel, lane, memory, mark).run())
                    .orElse(Next.IDLE); // left to a node that knows the channel
        } catch (BodyReservation.NotGrantedException e) {
            waitsForMemory = true;
            next = Next.IDLE;
        } catch (InstanceBusyException e) {
            busy = e;
            next = Next.IDLE;
        } finally {
            instanceWaits.visited(lane, busy);
            if (waitsForMemory) {
                memoryWaits.keep(lane, memory);
            } else {
                memory.close();
            }
        }
        mark.removeLeftover(transactions);
        return next;
    }

    /**
     * The result of an attempt's transaction.
     *
     * @param abandoned a row that is marked {@code IN_WORK} although its lane was not locked; null if there is none
     */
    private record Committed(Next next, @Nullable InboxRow abandoned) {
        Committed(Next next) {
            this(next, null);
        }
    }

    /** The transactions of one visit to a lane. */
    private final class LaneVisit {
        private final RegisteredChannel channel;
        private final Lane lane;
        private final BodyReservation memory;
        private final InWorkMark mark;

        LaneVisit(RegisteredChannel channel, Lane lane, BodyReservation memory, InWorkMark mark) {
            this.channel = channel;
            this.lane = lane;
            this.memory = memory;
            this.mark = mark;
        }

        /** Makes attempts until one commits, or until a failure is not worth another and is recorded. */
        Next run() {
            boolean writeKeys = true;
            for (int tries = 1; ; tries++) {
                DeliveryAttempt attempt = new DeliveryAttempt(context, channel, memory, false);
                Committed committed;
                try {
                    committed = commit(attempt, writeKeys);
                } catch (BodyReservation.NotGrantedException | InstanceBusyException e) {
                    throw e;
                } catch (RuntimeException | Error failure) {
                    if (attempt.phase() == Phase.CLAIMING) {
                        if (DatabaseFailures.isDuplicateKey(failure)) {
                            return Next.AGAIN; // another node created the lane's lock row concurrently
                        }
                        throw failure;
                    }
                    if (tries >= DeliveryAttempt.MAX_TRIES || !isWorthAnotherTry(attempt, failure)) {
                        return recordFailure(attempt, failure);
                    }
                    writeKeys = writeKeys && !refusesKeys(attempt, failure);
                    continue;
                }
                return followUp(attempt, committed);
            }
        }

        private Committed commit(DeliveryAttempt attempt, boolean writeKeys) {
            return attempt.inTransaction(mark, session -> claimAndDeliver(session, attempt, writeKeys));
        }

        private Committed claimAndDeliver(InboxSession session, DeliveryAttempt attempt, boolean writeKeys) {
            LaneOrder order = new LaneOrder(session, lane, channel);
            Claim claim = claim(session, order);
            InboxRow row = claim.row();
            if (!claim.locked()) {
                return new Committed(Next.in(LOCKED_ELSEWHERE));
            } else if (row == null) {
                return new Committed(Next.EMPTY);
            } else if (order.isHeldBack(row) && !Rekeying.isDue(row)) {
                return new Committed(holdBack(session, row));
            } else if (row.untilDue().compareTo(Duration.ZERO) > 0) {
                return new Committed(Next.in(row.untilDue()));
            } else if (row.reason() == Reason.IN_WORK) {
                return new Committed(Next.IDLE, row);
            }
            return new Committed(finish(session, row, attempt.deliver(session, row, order, rekeying, writeKeys)));
        }

        /** Locks the lane and reads its next row: in one step, unless rows have to be updated in between. */
        private Claim claim(InboxSession session, LaneOrder order) {
            if (!mark.isSet() && !LaneOrder.holdsBackAcrossEvents(channel)) {
                return session.claim(lane);
            } else if (!session.lock(lane)) {
                return Claim.NOT_LOCKED;
            }
            mark.remove(session);
            return new Claim(true, order.candidate());
        }

        private Next finish(InboxSession session, InboxRow row, DeliveryAttempt.Result result) {
            if (result instanceof DeliveryAttempt.Changed changed) {
                return after(row, changed.change());
            } else if (result instanceof DeliveryAttempt.HeldBack) {
                return holdBack(session, row);
            } else if (result instanceof DeliveryAttempt.Moved moved) {
                AfterCommit.run(() -> relay.accept(moved.lane()));
            }
            // The row stays open. Remove its mark now, before another node can mistake that for a crash.
            session.inbox().unmark(row.seen(), row.reason());
            return Next.AGAIN;
        }

        /** Does what must follow an attempt's commit. */
        private Next followUp(DeliveryAttempt attempt, Committed committed) {
            InboxRow abandoned = committed.abandoned();
            if (abandoned != null) {
                Uninterruptibles.sleepUninterruptibly(UNTIL_RECORDED);
                Outcome timeout = timedOut.getIfPresent(abandoned.id());
                return writeOutcome(abandoned, timeout == null ? NODE_DIED : timeout);
            }
            // A receiver that subscribed between the search and the commit could not see the waiting row to wake it.
            if (attempt.needsAnotherAttempt()) {
                long row = attempt.message().row().id();
                boolean opened = transactions.call(session -> session.inbox().open(row));
                return opened ? Next.AGAIN.afterProgress() : committed.next();
            }
            return committed.next();
        }

        /**
         * Returns whether a failed attempt should be retried at once, as when another message or the process itself
         * took the receiver first. Creates the lock row of a lane that the attempt found missing.
         */
        private boolean isWorthAnotherTry(DeliveryAttempt attempt, Throwable failure) {
            Lane missing = failure instanceof LostRaceException race ? race.lane : null;
            if (missing != null) {
                transactions.call(session -> session.lock(missing));
            }
            boolean keyTaken = attempt.phase() == Phase.REKEYING && DatabaseFailures.isDuplicateKey(failure);
            return keyTaken
                    || refusesKeys(attempt, failure)
                    || context.failures().isWorthAnotherTry(failure)
                    || (attempt.phase() == Phase.DELIVERING
                            && context.failures().kind(failure) == FailureKind.PROCESS
                            && attempt.message().reasonToWait() == Reason.NO_MATCH);
        }

        private Next recordFailure(DeliveryAttempt attempt, Throwable failure) {
            InboxRow row = attempt.message().row();
            Outcome outcome = attempt.outcomeOf(failure);
            if (DatabaseFailures.isSessionTimeout(failure)) {
                // Log it here, because another node may have changed the row, and then nothing is recorded.
                log.warn("A delivery timed out ({}): {}", row.describe(), DatabaseFailures.summary(failure));
                timedOut.put(row.id(), outcome);
            }
            return writeOutcome(row, outcome);
        }

        /**
         * Writes an outcome in a transaction of its own, even if the channel was paused meanwhile. Writes nothing if the
         * row has changed since it was read, or if the lane stays locked.
         */
        private Next writeOutcome(InboxRow row, Outcome outcome) {
            for (int tries = 1; ; tries++) {
                DeliveryAttempt recording = new DeliveryAttempt(context, channel, memory, false);
                Optional<Next> next = recording.inTransaction(mark, session -> {
                    if (!session.lock(lane)) {
                        return Optional.empty();
                    }
                    mark.remove(session);
                    InboxRow current = session.inbox().openRow(lane.channel(), row.orderKey(), row.id());
                    if (current == null || !isUnchanged(row, current)) {
                        return Optional.of(Next.AGAIN);
                    }
                    RowChange change = recording.begin(current).decide(session, outcome);
                    if (outcome.equals(timedOut.getIfPresent(row.id()))) {
                        change = change.failingSince(null); // withdraws another node's verdict of a crash
                    }
                    return Optional.of(
                            after(current, recording.write(session, change).change()));
                });
                if (next.isPresent() || tries == RECORD_TRIES) {
                    return next.orElse(Next.in(LOCKED_ELSEWHERE));
                }
                Uninterruptibles.sleepUninterruptibly(LOCKED_ELSEWHERE);
            }
        }
    }

    /** Returns whether a row is as it was read, and still has the {@code IN_WORK} mark if it had that. */
    private static boolean isUnchanged(InboxRow read, InboxRow current) {
        return current.seen().equals(read.seen())
                && (read.reason() != Reason.IN_WORK || current.reason() == Reason.IN_WORK);
    }

    /** Returns whether the database cannot store the keys that an attempt has just read from its message. */
    private static boolean refusesKeys(DeliveryAttempt attempt, Throwable failure) {
        return attempt.phase() == Phase.REKEYING && DatabaseFailures.refusesValue(failure);
    }

    private static Next holdBack(InboxSession session, InboxRow row) {
        session.inbox().holdBack(row);
        return Next.againIf(row.more()).afterProgress();
    }

    /** Returns when to visit the lane of a row that was changed. */
    private static Next after(InboxRow row, RowChange change) {
        if (change.state() == MessageState.OPEN && change.nextAttempt() != null) {
            return Next.in(Duration.between(row.now(), change.nextAttempt())).afterProgress();
        }
        boolean mayHaveFreedOthers = row.othersWaiting() != InboxRow.OthersWaiting.NONE
                && change.state().isOutOfQueue();
        return Next.againIf(row.more() || mayHaveFreedOthers).afterProgress();
    }
}
