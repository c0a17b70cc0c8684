package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.DeliveryAttempt.Phase;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxSession.Claim;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.RowChange;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the oldest open message of a lane. One transaction locks the lane, reads the message, triggers its receivers
 * and updates the row. A failure rolls all of it back, and {@link FailureRecorder} records it. Thread safe.
 */
@Internal
public final class InboxDelivery {

    static final Duration LOCK_RETRY_DELAY = Duration.ofMillis(250);

    /**
     * Caps the delay until a lane is processed again, so that a far-future due time written by manual SQL cannot
     * overflow the timer.
     */
    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private final DeliveryContext context;
    private final Rekeying rekeying;
    private final MemoryWaits memoryWaits;
    private final InstanceWaits<Lane> instanceWaits;
    private final Consumer<Lane> relay;
    private final FailureRecorder recorder;
    private final UnreadLane unread;

    public InboxDelivery(
            DeliveryContext context,
            Rekeying rekeying,
            MemoryWaits memoryWaits,
            InstanceWaits<Lane> instanceWaits,
            Consumer<Lane> relay) {
        this.context = context;
        this.rekeying = rekeying;
        this.memoryWaits = memoryWaits;
        this.instanceWaits = instanceWaits;
        this.relay = relay;
        this.recorder = new FailureRecorder(context);
        this.unread = new UnreadLane(relay);
    }

    /** The result of a worker's try to deliver the next message of a lane (a "visit"). */
    public enum Visit {
        /** The lane has no open message. */
        EMPTY,
        /**
         * The lane made no progress, for example because it is locked, or its message is not due or waits for memory.
         */
        UNCHANGED,
        /**
         * A row of the lane was changed, or the lane began to wait for a busy process instance. Either way, the next
         * query for due rows can find new work.
         */
        PROGRESS
    }

    /**
     * The result of a worker's try to deliver a lane's next message, and when to try again.
     *
     * @param after the delay until the next try; zero to try at once, null to wait until the lane is queued again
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
            return new Next(atLeast.compareTo(MAX_DELAY) < 0 ? atLeast : MAX_DELAY, Visit.UNCHANGED);
        }

        /** Returns when a worker should next process the lane of a row that was changed. */
        static Next afterChange(InboxRow row, RowChange change) {
            if (UnreadLane.is(row.lane()) && change.reason() != Reason.INFRASTRUCTURE_FAILED) {
                return AGAIN.afterProgress(); // the row has left the lane
            } else if (change.state() == MessageState.OPEN && change.nextAttempt() != null) {
                return in(Duration.between(row.now(), change.nextAttempt())).afterProgress();
            }
            boolean mayHaveFreedOthers = row.othersWaiting() != InboxRow.OthersWaiting.NONE
                    && (change.state().isOutOfQueue() || row.lookalikes() != InboxRow.Lookalikes.NONE);
            return againIf(row.hasSuccessor() || mayHaveFreedOthers).afterProgress();
        }

        Next afterProgress() {
            return new Next(after, Visit.PROGRESS);
        }
    }

    /**
     * Delivers the oldest open message of a lane.
     *
     * @return when a worker should process the lane again
     * @throws RuntimeException if a database failure prevents recording the outcome or the clean-up after it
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
                    .map(channel ->
                            makeAttempts(new LaneVisit(channel, lane, memory, mark, instanceWaits.isFirst(lane))))
                    .orElse(Next.IDLE); // left to a node that knows the channel
        } catch (BodyReservation.NotGrantedException e) {
            waitsForMemory = true;
            next = Next.IDLE;
        } catch (InstanceBusyException e) {
            busy = e;
            next = instanceWaits.contains(lane) ? Next.IDLE : Next.IDLE.afterProgress();
        } finally {
            instanceWaits.attemptEnded(lane, busy);
            if (waitsForMemory) {
                memoryWaits.keep(lane, memory);
            } else {
                memory.close();
            }
        }
        mark.removeLeftover(context.transactions());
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

    /**
     * Repeats the delivery attempt until it commits. Stops and records the failure if an immediate retry would not
     * help.
     */
    private Next makeAttempts(LaneVisit visit) {
        boolean keysRefused = false;
        for (int tries = 1; ; tries++) {
            DeliveryAttempt attempt = visit.newAttempt(context);
            boolean writeKeys = !keysRefused;
            Committed committed;
            try {
                committed = attempt.inTransaction(
                        visit.mark(), session -> claimAndDeliver(session, visit, attempt, writeKeys));
            } catch (BodyReservation.NotGrantedException | InstanceBusyException e) {
                throw e; // not a failure: the delivery is postponed
            } catch (OlderGoesFirstException e) {
                context.transactions().call(session -> session.inbox().open(e.olderRow));
                return Next.in(LOCK_RETRY_DELAY); // not at once: the look-up may fail only when asked in this way
            } catch (RuntimeException | Error failure) {
                if (tries < LostRaces.MAX_TRIES && prepareRetry(attempt, failure)) {
                    keysRefused |= refusesKeys(attempt, failure);
                    continue;
                } else if (attempt.phase() == Phase.CLAIMING) {
                    throw failure; // no message has been read yet, so there is no row to record it on
                }
                return recorder.recordFailure(visit, attempt, failure);
            }
            return committed.abandoned() == null
                    ? reopenIfReceiverCame(attempt, committed.next())
                    : recorder.recordAbandoned(visit, committed.abandoned());
        }
    }

    private Committed claimAndDeliver(
            InboxSession session, LaneVisit visit, DeliveryAttempt attempt, boolean writeKeys) {
        LaneOrder order = new LaneOrder(session, visit.lane(), visit.channel());
        Claim claim = claim(session, visit, order);
        InboxRow row = claim.row();
        if (!claim.locked()) {
            return new Committed(session.hasCreatedLane() ? Next.AGAIN : Next.in(LOCK_RETRY_DELAY));
        } else if (row == null) {
            return new Committed(Next.EMPTY);
        } else if (order.isHeldBack(row) && !Rekeying.isDue(row)) {
            return new Committed(holdBack(session, row));
        } else if (row.untilDue().compareTo(Duration.ZERO) > 0) {
            return new Committed(Next.in(row.untilDue()));
        } else if (row.reason() == Reason.IN_WORK) {
            return new Committed(Next.IDLE, row);
        } else if (unread.delays(session, row, visit.channel())) {
            return new Committed(Next.in(LOCK_RETRY_DELAY));
        }
        return new Committed(finish(session, row, attempt.deliver(session, row, order, rekeying, writeKeys)));
    }

    /**
     * Locks the lane and reads its next row. Uses one combined call, unless {@code IN_WORK} marks must be cleared or
     * held-back rows reopened between the lock and the read.
     */
    private Claim claim(InboxSession session, LaneVisit visit, LaneOrder order) {
        if (!visit.mark().isSet() && !LaneOrder.holdsBackAcrossEvents(visit.channel())) {
            context.correlator().expectedSearches().expectFor(visit.channel(), visit.lane());
            return session.claim(visit.lane());
        }
        return visit.lock(session) ? Claim.ofLockedLane(order.candidate()) : Claim.NOT_LOCKED;
    }

    private Next finish(InboxSession session, InboxRow row, DeliveryAttempt.Result result) {
        Reason reason = row.reason();
        if (result instanceof DeliveryAttempt.Changed changed) {
            return Next.afterChange(row, changed.change());
        } else if (result instanceof DeliveryAttempt.HeldBack) {
            return holdBack(session, row);
        } else if (result instanceof DeliveryAttempt.Moved moved) {
            AfterCommit.run(() -> relay.accept(moved.lane()));
            reason = UnreadLane.hasReturned(row, moved.lane()) ? null : reason;
        }
        // The row stays open. Remove its IN_WORK mark now, before another node can mistake that for a crash.
        session.inbox().unmark(row.seen(), reason);
        return Next.AGAIN;
    }

    private static Next holdBack(InboxSession session, InboxRow row) {
        session.holdBack(row);
        return Next.againIf(row.hasSuccessor()).afterProgress();
    }

    /**
     * Reopens a row that has just become {@code WAITING}, if a receiver exists by now. An instance that began to wait
     * between the search for receivers and the commit could not see the row as waiting, and so did not reopen the row.
     */
    private Next reopenIfReceiverCame(DeliveryAttempt attempt, Next otherwise) {
        boolean opened = attempt.needsAnotherAttempt()
                && context.transactions().call(session -> session.inbox()
                        .open(attempt.message().row().id()));
        return opened ? Next.AGAIN.afterProgress() : otherwise;
    }

    /**
     * Returns whether to retry a failed attempt at once. If the attempt failed because a lane has no lock row, creates
     * that row first.
     */
    private boolean prepareRetry(DeliveryAttempt attempt, Throwable failure) {
        Lane missing = failure instanceof LostRaceException race ? race.lane : null;
        if (missing != null) {
            context.transactions().call(session -> session.lock(missing));
        }
        return attempt.isWorthAnotherTry(failure) || refusesKeys(attempt, failure) || hasLostReceiver(attempt, failure);
    }

    /**
     * Returns whether the process may have failed only because another transaction consumed the event subscription that
     * the message matched.
     */
    private boolean hasLostReceiver(DeliveryAttempt attempt, Throwable failure) {
        return attempt.phase() == Phase.DELIVERING
                && !DatabaseFailures.isTransient(context.failures().kind(failure))
                && attempt.message().reasonToWait() == Reason.NO_MATCH;
    }

    /**
     * Returns whether the attempt failed because the database rejected a key (such as the correlation key) that was
     * just recomputed from the message.
     */
    private static boolean refusesKeys(DeliveryAttempt attempt, Throwable failure) {
        return attempt.phase() == Phase.REKEYING && DatabaseFailures.refusesValue(failure);
    }
}
