package io.github.flowablepubsub.delivery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.pipeline.KeyReader;
import io.github.flowablepubsub.channel.pipeline.ReadResult.UnknownEvent;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.delivery.correlation.Outcome.Detail;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.SuspectedCopies;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.DatabaseProbe;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.KeyedMessage;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a message straight from Pub/Sub, before it has an inbox row ({@code policy.ack: afterCorrelation}). One
 * transaction locks its lane, inserts the row, triggers the receivers and marks the row {@code DONE}. If the message is
 * neither delivered nor filtered, nor a suspected copy or a leftover, everything is rolled back. Thread safe.
 */
@Internal
public final class DirectDelivery {

    private final DeliveryContext context;
    private final MessageStore store;
    private final NodeCapacity capacity;
    private final DatabaseProbe probe;
    private final InstanceWaits<Waiter> instanceWaits;

    public DirectDelivery(DeliveryContext context, MessageStore store, NodeCapacity capacity, DatabaseProbe probe) {
        this.context = context;
        this.store = store;
        this.capacity = capacity;
        this.probe = probe;
        this.instanceWaits =
                InstanceWaits.listeningTo(context.correlator().localLocks(), Waiter::channel, Waiter::retryAfter);
    }

    /** An unacked message that waits while another message is being delivered to its process instance. */
    public interface Waiter {
        ChannelId channel();

        /** Tries the message again after a delay, which may be zero. Must not block. */
        void retryAfter(Duration delay);
    }

    /** How a delivery has ended. */
    public sealed interface Result {}

    /**
     * The message was delivered or discarded and its inbox row is committed, or it was already in the inbox. The caller
     * acks the message.
     */
    public record Committed(MessageStore.Deduplicated stored) implements Result {}

    /** The message was neither delivered nor stored in the inbox. The caller nacks the message. */
    public record Rejected(Reason reason, ErrorText error) implements Result {

        static Rejected heldBack(String why) {
            return new Rejected(Reason.HELD_BACK, ErrorText.ofDetails(why));
        }
    }

    /** The node stops, or the channel was undeployed. The caller nacks the message. */
    public record Stopped() implements Result {}

    /**
     * The delivery was rolled back because the channel is paused. The caller keeps the message for a later attempt, and
     * must not nack it.
     */
    public record Paused() implements Result {}

    /**
     * Another message is being delivered to the same instance, or goes first there. The caller keeps this message for a later attempt, and
     * must not nack it.
     */
    public record Busy(InstanceBusyException cause) implements Result {}

    /**
     * The failure affects the whole node, as in a database outage. The caller keeps and retries the message, and must
     * not nack it.
     */
    public record Outage(Throwable failure) implements Result {}

    /** How long a held-back message is retried before it is nacked. */
    private static final Duration RETRY_FOR = Duration.ofMillis(500);

    /** The age from which an older message that fails or yields is not waited for. */
    private static final Duration STUCK_AFTER = Duration.ofMinutes(10);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Thrown to roll back the insert of a message whose channel is paused. */
    private static final class PausedException extends FlowableException {
        private static final long serialVersionUID = 1L;

        PausedException() {
            super("The channel is paused");
            setLogged(false);
        }
    }

    /** Rolls back the transaction of a message that cannot be delivered now, and carries the reason. */
    private static final class RejectedException extends FlowableException {
        private static final long serialVersionUID = 1L;
        private final transient Rejected result;

        RejectedException(Rejected result) {
            super(result.reason().name());
            this.result = result;
            setLogged(false);
        }
    }

    /**
     * Delivers a message on the calling thread. Failures are returned as a result, not thrown.
     *
     * @param stopped whether the consumer has stopped; checked after the wait for a database connection, which may be
     *     long
     */
    public Result deliver(NewMessage message, Waiter waiter, BooleanSupplier stopped) {
        try {
            capacity.acquireConnection(message.channel());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Stopped();
        }
        // The caller has reserved memory for the message's own body. This reservation is for reading older messages
        // with the same order key.
        try (BodyReservation memory = new BodyReservation(capacity.delivering(), message.channel(), () -> {})) {
            return retryBriefly(message, waiter, memory, stopped);
        } finally {
            capacity.releaseConnection(message.channel());
        }
    }

    /**
     * Queues a message that waits for a busy process instance. The message is retried after the deliveries ahead of it
     * have ended.
     */
    public void startWaiting(Waiter waiter, Busy busy) {
        instanceWaits.attemptEnded(waiter, busy.cause());
    }

    /**
     * Removes a message from the queue for its busy instance, so that the next queued message is retried. Does nothing
     * if the message is not queued.
     */
    public void stopWaiting(Waiter waiter) {
        instanceWaits.attemptEnded(waiter, null);
    }

    /** Logs and counts that a message is nacked. */
    public void report(NewMessage message, Rejected rejected) {
        context.reporter().rejected(message, rejected.reason(), rejected.error());
    }

    /**
     * Delivers a message, and retries briefly if it is held back, because the delivery of another message with the same
     * order key often ends quickly.
     */
    private Result retryBriefly(NewMessage message, Waiter waiter, BodyReservation memory, BooleanSupplier stopped) {
        long end = System.nanoTime() + RETRY_FOR.toNanos();
        while (!stopped.getAsBoolean()) {
            Result result = context.channels()
                    .find(message.channel())
                    .map(channel -> retryRaces(message, waiter, channel, memory))
                    .orElseGet(Stopped::new);
            boolean heldBack = result instanceof Rejected rejected && rejected.reason() == Reason.HELD_BACK;
            if (!heldBack || System.nanoTime() - end > 0) {
                return result;
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
        return new Stopped();
    }

    /** Attempts the delivery, and retries at once if it loses a race with another transaction. */
    private Result retryRaces(NewMessage message, Waiter waiter, RegisteredChannel channel, BodyReservation memory) {
        Lane needed = laneToLock(message, channel);
        for (int tries = 1; ; tries++) {
            DeliveryAttempt attempt = new DeliveryAttempt(context, channel, memory, instanceWaits.isFirst(waiter));
            try {
                createLockRow(needed);
                // The inbox row is uncommitted during the attempt, so it is never flagged as running (IN_WORK).
                return new Committed(attempt.inTransaction(
                        new InWorkMark(), session -> insertAndDeliver(session, message, channel, attempt)));
            } catch (PausedException e) {
                return new Paused();
            } catch (InstanceBusyException e) {
                return new Busy(e);
            } catch (BodyReservation.NotGrantedException | OlderGoesFirstException e) {
                return Rejected.heldBack(String.valueOf(e.getMessage()));
            } catch (RejectedException e) {
                return e.result;
            } catch (RuntimeException | Error failure) {
                if (tries == LostRaces.MAX_TRIES || !attempt.isWorthAnotherTry(failure)) {
                    return resultOf(message, attempt, failure);
                }
                needed = failure instanceof LostRaceException race && race.lane != null ? race.lane : needed;
            }
        }
    }

    /**
     * Returns the lane whose lock the delivery takes. Equal messages without an order key share one, because neither can
     * see the other's uncommitted row.
     */
    private static Lane laneToLock(NewMessage message, RegisteredChannel channel) {
        String hash = message.orderKey().equals(Keys.ownLane(message.messageId()))
                        && SuspectedCopies.suspectsResends(channel.config(), message.eventKey())
                ? new KeyedMessage(message, List.of()).resendHash()
                : null;
        return hash == null ? message.lane() : new Lane(message.channel(), Keys.ownLane(hash));
    }

    /**
     * Creates the database row through which a lane is locked, if missing. Uses a separate transaction, because an
     * uncommitted row would block other deliveries.
     */
    private void createLockRow(Lane lane) {
        context.transactions().call(session -> session.lock(lane));
    }

    private Result resultOf(NewMessage message, DeliveryAttempt attempt, Throwable failure) {
        // The message itself may have caused an application failure, or a non-SQL failure such as running out of
        // memory.
        boolean ownStatement = !attempt.failedInApplication(failure) && Causes.include(failure, SQLException.class);
        if (probe.isOutage(failure, !ownStatement, message.content().body().length)) {
            return new Outage(failure);
        }
        Undelivered outcome = attempt.outcomeOf(failure);
        return new Rejected(outcome.reason(), outcome.error());
    }

    private MessageStore.Deduplicated insertAndDeliver(
            InboxSession session, NewMessage received, RegisteredChannel channel, DeliveryAttempt attempt) {
        // Lock the lane first. Otherwise the insert could block on a running delivery of this message, or of another
        // one with the same deduplication key.
        if (!session.lock(laneToLock(received, channel))) {
            throw new RejectedException(Rejected.heldBack("another message of its key is being delivered"));
        }
        MessageStore.Deduplicated found =
                store.deduplicate(session, received.channel(), List.of(received), KeyReader.keyPolicy(channel));
        if (found.fresh().isEmpty()) {
            return found;
        }
        NewMessage message = found.fresh().get(0);
        if (message.state() == MessageState.DISCARDED) {
            store.insert(session, received.channel(), found);
            // The commit flushes what the application's hooks changed during the insert, so a failure counts as the
            // application's.
            attempt.enterApplicationCode();
            return found;
        } else if (message.reason() != null) {
            throw new RejectedException(new Rejected(
                    message.reason(), ErrorText.parse(message.reason().name(), message.error())));
        }
        store.insert(session, received.channel(), found);
        LaneOrder order = new LaneOrder(session, message.lane(), channel);
        InboxRow row = order.candidate();
        if (row == null) {
            throw new PausedException();
        } else if (!row.messageId().equals(message.messageId()) || order.isHeldBack(row)) {
            throw new RejectedException(Rejected.heldBack("an older message of its key is in the inbox"));
        }
        ClaimedMessage claimed = attempt.begin(row);
        Outcome outcome = attempt.correlate(session, order, unknownEventOf(message));
        if (outcome instanceof Outcome.NotNext) {
            throw new RejectedException(Rejected.heldBack("an older message of its key goes first"));
        } else if (outcome instanceof Undelivered undelivered && undelivered.reason() == Reason.YIELDING) {
            throw mayStayOutstanding(session, undelivered)
                    ? attempt.postponed() // a nack would use up its attempts in Pub/Sub
                    : new RejectedException(new Rejected(Reason.YIELDING, undelivered.error()));
        } else if (outcome instanceof Undelivered undelivered && undelivered.detail() == Detail.RECEIVER_PENDING) {
            throw new RejectedException(Rejected.heldBack(undelivered.error().summary()));
        }
        RowChange change = claimed.decide(session, outcome);
        // A suspected copy or a leftover needs a row: Pub/Sub would redeliver it in vain, and no operator could retry
        // it.
        if (outcome instanceof Undelivered undelivered
                && change.state() != MessageState.DONE
                && change.reason() != Reason.FILTERED
                && change.reason() != Reason.LEFTOVER
                && change.reason() != Reason.DUPLICATE_CONFLICT) {
            throw new RejectedException(new Rejected(
                    Objects.requireNonNullElse(change.reason(), undelivered.reason()),
                    Objects.requireNonNull(change.error())));
        }
        attempt.write(session, change);
        return found;
    }

    /**
     * An outstanding message holds all later timers of its channel, and the messages that queue for its instance. So it
     * must not wait for a timer, nor for long behind a message that may itself wait for one.
     */
    private static boolean mayStayOutstanding(InboxSession session, Undelivered yielding) {
        OlderMessage older = yielding.yieldsTo();
        if (older == null) {
            return yielding.detail() != Detail.BEHIND_TIMER;
        }
        Reason reason = Reason.named(older.reason());
        boolean isDelayed = reason != null && (reason.isFailure() || reason == Reason.YIELDING);
        InboxMessage row = isDelayed ? session.operators().message(older.row()) : null;
        return row == null || row.receivedAt().plus(STUCK_AFTER).isAfter(row.now());
    }

    /**
     * Returns the message's event if it was not deployed when the message was read; otherwise null. With
     * {@code afterCorrelation}, only such a message has an error text but no reason.
     */
    private static @Nullable UnknownEvent unknownEventOf(NewMessage message) {
        return message.error() == null
                ? null
                : new UnknownEvent(Objects.requireNonNull(message.eventKey()), message.tenantId());
    }
}
