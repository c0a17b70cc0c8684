package io.github.flowablepubsub.operations;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.CompositeFailureClassifier;
import io.github.flowablepubsub.delivery.LaneOrder;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.delivery.correlation.InstanceLocks;
import io.github.flowablepubsub.delivery.correlation.NotReceivingException;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.RepairResult.Busy;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import io.github.flowablepubsub.operations.RepairResult.Refused;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.StackFrames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locking protocol of an operator's action on a message: lock the lane, check that the row is as the operator saw
 * it, write a guarded update, and release the messages behind it. The lane's lock keeps an action from changing a
 * message during its delivery. Thread safe.
 */
record RepairProtocol(
        InboxTransactions transactions,
        ChannelRegistry channels,
        Correlator correlator,
        CompositeFailureClassifier classifier,
        Consumer<Lane> relay) {

    /** One logger serves all actions, because users configure it by name. */
    private static final Logger log = LoggerFactory.getLogger(MessageRepair.class);

    /** The delay before an operator's action is attempted again, such as when the lane was locked. */
    private static final Duration PAUSE = Duration.ofMillis(25);

    /** Aborts an action: rolls back its transaction and carries the result for the operator. */
    static final class NotDoneException extends FlowableException {
        private static final long serialVersionUID = 1L;
        final transient RepairResult result;

        private NotDoneException(RepairResult result) {
            super("Not done: " + result);
            this.result = result;
            setLogged(false);
        }
    }

    static NotDoneException refused(InboxMessage row, String why) {
        return refused(row.id(), why);
    }

    static NotDoneException refused(long row, String why) {
        return new NotDoneException(new Refused(row, why));
    }

    /** A row before an action, and its state and lane afterwards. */
    record Changed(InboxMessage before, MessageState state, Lane lane) {}

    /**
     * Writes a row's change and its audit entry. Throws a {@link NotDoneException} to refuse the action. Returns null,
     * before it writes, if a further lock is taken.
     */
    interface Work {
        @Nullable
        Changed apply(InboxSession session, InboxMessage row, InstanceLocks locks);
    }

    /**
     * Runs the work in a transaction, and retries while the lane is locked or a concurrent transaction conflicts.
     *
     * @param inLane whether to lock the message's lane first
     * @param committed reports the change, before the relay is notified of it
     */
    RepairResult run(Seen seen, Duration timeout, boolean inLane, Work work, Consumer<Changed> committed) {
        return runReportingFailure(seen, timeout, inLane, work, committed, "not changed");
    }

    /** Does what {@link #run} does. After a failure, the log says that the message was {@code notDone}. */
    RepairResult runReportingFailure(
            Seen seen, Duration timeout, boolean inLane, Work work, Consumer<Changed> committed, String notDone) {
        return attempt(seen, timeout, inLane, work, committed, notDone, /* inBulk= */ false);
    }

    /**
     * Does what {@link #run} does, but throws at the first sign of a database outage. Every further try or message
     * would wait for a connection, and make its change whenever the database is back.
     */
    RepairResult runInBulk(Seen seen, Duration timeout, boolean inLane, Work work, Consumer<Changed> committed) {
        return attempt(seen, timeout, inLane, work, committed, "not changed", /* inBulk= */ true);
    }

    private RepairResult attempt(
            Seen seen,
            Duration timeout,
            boolean inLane,
            Work work,
            Consumer<Changed> committed,
            String notDone,
            boolean inBulk) {
        long deadline = System.nanoTime() + timeout.toNanos();
        int tries = 0;
        int races = 0;
        do {
            try (InstanceLocks locks = correlator.newOperatorLocks()) {
                Changed changed = transactions.call(
                        session -> tryOnce(session, seen, inLane, work, locks),
                        RepairProtocol::isDelivered,
                        () -> "row " + seen.id());
                if (changed != null) {
                    return announce(changed, committed);
                }
            } catch (NotDoneException e) {
                return e.result;
            } catch (InstanceBusyException e) {
                return new Busy(seen.id(), e.getMessage() + "; try again when its steps have ended");
            } catch (NotReceivingException e) {
                return new Refused(seen.id(), String.valueOf(e.getMessage()));
            } catch (RuntimeException | Error failure) {
                if (inBulk && isOutage(failure)) {
                    throw failure;
                }
                if (!classifier.isWorthAnotherTry(failure, false) || ++races == LostRaces.MAX_TRIES) {
                    return failed(seen, failure, notDone);
                }
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
            // Always allow a second attempt: the first may only have created the lane's lock row.
        } while ((++tries == 1 || System.nanoTime() < deadline)
                && !Thread.currentThread().isInterrupted());
        return new Busy(
                seen.id(),
                "Messages of its key are being delivered, or others changed it at the same time; tried for "
                        + DurationText.of(timeout));
    }

    static boolean isOutage(Throwable failure) {
        return DatabaseFailures.isUnavailable(failure) && !DatabaseFailures.isLockTimeout(failure);
    }

    /** Reports a committed change, and then notifies the relay. */
    Done announce(Changed changed, Consumer<Changed> committed) {
        committed.accept(changed);
        if (concernsQueue(changed)) {
            Stream.of(changed.before().lane(), changed.lane()).distinct().forEach(relay);
        }
        return new Done(changed.before().id(), changed.state());
    }

    /**
     * Returns whether a delivery was committed despite a failure. Other actions need no such check, because only a
     * delivery runs process steps, whose callbacks may fail after the commit.
     */
    private static boolean isDelivered(InboxSession session, Changed changed) {
        InboxMessage now = session.operators().message(changed.before().id());
        return changed.state() == MessageState.DONE && now != null && now.state() == MessageState.DONE;
    }

    /**
     * Runs the work if the row is unchanged since the operator saw it. Returns null if the row's lane could not be
     * locked, or the row is being polled.
     */
    private @Nullable Changed tryOnce(InboxSession session, Seen seen, boolean inLane, Work work, InstanceLocks locks) {
        InboxMessage row = asSeen(session, seen, inLane);
        Changed changed = row == null ? null : work.apply(session, row, locks);
        if (changed != null) {
            release(session, List.of(changed));
        }
        return changed;
    }

    /** A parked message is out of its lane's queue, so with the default ordering its discard frees no other message. */
    private boolean concernsQueue(Changed changed) {
        return changed.before().state() != MessageState.PARKED
                || changed.state() != MessageState.DISCARDED
                || holdsBackAcrossEvents(changed.before());
    }

    boolean holdsBackAcrossEvents(InboxMessage row) {
        return channels.find(row.channel())
                .filter(LaneOrder::holdsBackAcrossEvents)
                .isPresent();
    }

    /** Opens the messages that these changes no longer hold back. */
    void release(InboxSession session, List<Changed> changes) {
        List<Lane> lanes = changes.stream()
                .filter(this::concernsQueue)
                .map(changed -> changed.before().lane())
                .distinct()
                .toList();
        LaneOrder.release(session, lanes, channels);
    }

    /** Reads a row, and throws if it has changed since the operator saw it. Returns null if a lock is taken. */
    private @Nullable InboxMessage asSeen(InboxSession session, Seen seen, boolean inLane) {
        InboxMessage row = session.operators().message(seen.id());
        if (row != null && inLane) {
            Lane lane = row.lane();
            if (!session.lock(lane)) {
                return null;
            }
            row = session.operators().message(seen.id());
            if (row != null && !row.lane().equals(lane)) {
                return null; // the relay has moved the row to another lane, so this is the wrong lock
            }
        }
        if (row != null && wasOnlyPolled(row, seen)) {
            // The row's lock keeps the sweep from opening the row for its next offer.
            if (inLane
                    && session.inbox()
                            .lock(MessageState.WAITING, List.of(row.id()))
                            .isEmpty()) {
                return null;
            }
        } else if (row == null || !row.seen().equals(seen)) {
            throw notAsSeen(session, seen.id());
        }
        return row;
    }

    /**
     * Returns whether a waiting message was at most offered to its look-up again since the operator saw it. Each offer
     * changes the row's version, so a slow operator could otherwise never act. A row that an operator has
     * changed before does not count, because it may have been edited again.
     */
    private boolean wasOnlyPolled(InboxMessage row, Seen seen) {
        boolean stillBuffered = row.state() == MessageState.WAITING
                ? Reason.named(row.reason()) == Reason.NO_MATCH
                : row.state() == MessageState.OPEN && row.reason() == null && row.waitingSince() != null;
        return seen.state() == MessageState.WAITING
                && stillBuffered
                && row.attempts() >= seen.attempts()
                && row.finishedBy() == null
                && channels.find(row.channel())
                        .filter(channel -> channel.config().hasLookup())
                        .isPresent();
    }

    /** Locks rows that are unchanged since the operator saw them, or throws. Returns null if a lock is taken. */
    @Nullable
    List<InboxMessage> lockAsSeen(InboxSession session, List<Seen> versions) {
        List<InboxMessage> rows = new ArrayList<>();
        for (Seen seen : versions) {
            InboxMessage row = asSeen(session, seen, !seen.state().isOutOfQueue());
            if (row == null || !lockUnchanged(session, row)) {
                return null;
            }
            rows.add(row);
        }
        return rows;
    }

    /** Locks the row itself: operators change a parked row, and new receivers a waiting one, without its lane. */
    private static boolean lockUnchanged(InboxSession session, InboxMessage row) {
        return !session.inbox().lock(row.state(), List.of(row.id())).isEmpty()
                && current(session, row).seen().equals(row.seen());
    }

    static void write(InboxSession session, InboxMessage row, RowChange change, String by) {
        write(session, Map.of(row, change), by);
    }

    static void write(InboxSession session, Map<InboxMessage, RowChange> changes, String by) {
        InboxMessage missed = session.changeAll(changes, by);
        if (missed != null) {
            throw notAsSeen(session, missed.id());
        }
    }

    private static NotDoneException notAsSeen(InboxSession session, long id) {
        InboxMessage now = session.operators().message(id);
        return new NotDoneException(new NotAsSeen(id, now == null ? null : now.state()));
    }

    static InboxMessage current(InboxSession session, InboxMessage row) {
        return Objects.requireNonNull(session.operators().message(row.id()));
    }

    private RepairResult failed(Seen seen, Throwable failure, String notDone) {
        if (DatabaseFailures.isTransient(classifier.kind(failure))) {
            log.debug("An operator's change of row {} failed", seen.id(), failure);
            return new Busy(
                    seen.id(),
                    "The database failed (" + DatabaseFailures.summary(failure)
                            + "); if that was at the commit, the change may have been saved: reload the message");
        }
        // An exception's message may quote the body, so only its name and its frames are logged.
        log.warn("Message {} (row {}): {}{}", notDone, seen.id(), Causes.names(failure), StackFrames.of(failure));
        log.debug("The process failed at what an operator delivered, row {}", seen.id(), failure);
        return new Refused(
                seen.id(),
                "The process failed, and everything was rolled back: " + Causes.names(failure)
                        + ". Fix it; the log has its stack frames, and the whole failure at DEBUG of " + log.getName());
    }
}
