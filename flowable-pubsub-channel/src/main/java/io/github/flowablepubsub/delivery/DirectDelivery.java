package io.github.flowablepubsub.delivery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.LostRaceException;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipeline.KeyReader;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.RowChange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a message that has no row yet ({@code policy.ack: afterCorrelation}). One transaction locks its lane,
 * inserts the row, triggers the receivers and marks the row {@code DONE}. If the message is neither delivered nor
 * discarded, everything is rolled back. Thread safe.
 */
@Internal
public final class DirectDelivery {

    private final DeliveryContext context;
    private final MessageStore store;
    private final NodeCapacity capacity;

    public DirectDelivery(DeliveryContext context, MessageStore store, NodeCapacity capacity) {
        this.context = context;
        this.store = store;
        this.capacity = capacity;
    }

    public enum Result {
        /** The message was delivered or discarded, and its row is committed. */
        DELIVERED,
        /** The message already had a row, and was not delivered again. */
        DUPLICATE,
        /** The message was not delivered and leaves no row. The caller nacks it. */
        REJECTED,
        /** The delivery was rolled back because the channel is paused. The message must be held, not nacked. */
        PAUSED,
        /** The delivery was rolled back because the database is unavailable. */
        DATABASE_AWAY
    }

    /** How long a message that is held back or hits an infrastructure failure is retried before it is rejected. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Rolls back the row of a message whose channel is paused. */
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
        private final Reason reason;

        RejectedException(Reason reason, @Nullable String why) {
            super(Objects.requireNonNullElse(why, reason.name()));
            this.reason = reason;
            setLogged(false);
        }
    }

    /**
     * Delivers a message on the calling thread. Failures are returned as a result, not thrown.
     *
     * @param stopped whether the consumer has stopped; checked after the wait for a connection, which may be long
     * @param committed called after the commit, for a duplicate too
     */
    public Result deliver(NewMessage message, BooleanSupplier stopped, Consumer<MessageStore.Deduplicated> committed) {
        try {
            capacity.acquireConnection(message.channel());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Result.REJECTED;
        }
        // The caller has reserved memory for the message's own body. This reservation is for older rows of its key.
        try (BodyReservation memory = new BodyReservation(capacity.delivering(), message.channel(), () -> {})) {
            return stopped.getAsBoolean() ? Result.REJECTED : tryForAWhile(message, memory, committed);
        } catch (PausedException e) {
            return Result.PAUSED;
        } finally {
            capacity.releaseConnection(message.channel());
        }
    }

    private Result tryForAWhile(
            NewMessage message, BodyReservation memory, Consumer<MessageStore.Deduplicated> committed) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        var lane = message.lane();
        for (int tries = 1; ; tries++) {
            RegisteredChannel channel =
                    context.channels().find(message.channel()).orElse(null);
            if (channel == null) {
                return Result.REJECTED; // the channel was undeployed meanwhile
            }
            DeliveryAttempt attempt = new DeliveryAttempt(context, channel, memory);
            RejectedException rejected;
            var missing = lane;
            try {
                // Create a missing lock row in its own transaction: an uncommitted one would block other deliveries.
                context.transactions().call(session -> session.lock(missing));
                MessageStore.Deduplicated found = attempt.inTransaction(
                        context.transactions(), session -> deliver(session, message, channel, attempt));
                attempt.report(context.reporter());
                committed.accept(found);
                return found.fresh().isEmpty() ? Result.DUPLICATE : Result.DELIVERED;
            } catch (PausedException e) {
                throw e;
            } catch (BodyReservation.NotGrantedException e) {
                rejected = new RejectedException(Reason.HELD_BACK, e.getMessage());
            } catch (RejectedException e) {
                rejected = e;
            } catch (RuntimeException | Error failure) {
                lane = failure instanceof LostRaceException race && race.lane != null ? race.lane : missing;
                // Another node created the lane's lock row, or stored the same message, at the same moment.
                boolean collision = attempt.row() == null && DatabaseFailures.isDuplicateKey(failure);
                if (tries < DeliveryAttempt.MAX_TRIES
                        && (collision || context.failures().isWorthAnotherTry(failure))) {
                    continue;
                }
                Undelivered outcome = attempt.failure(failure);
                rejected = new RejectedException(outcome.reason(), outcome.detail());
                boolean database =
                        rejected.reason == Reason.INFRASTRUCTURE_FAILED || DatabaseFailures.breaksConnection(failure);
                if (database && store.isAway()) {
                    return Result.DATABASE_AWAY;
                }
            } finally {
                attempt.end();
            }
            // Another delivery of the key, or a database lock, is often gone within moments, so retry briefly.
            boolean soonOver = rejected.reason == Reason.HELD_BACK || rejected.reason == Reason.INFRASTRUCTURE_FAILED;
            if (!soonOver || System.nanoTime() > end || Thread.currentThread().isInterrupted()) {
                context.reporter().rejected(message, rejected.reason, rejected.getMessage());
                return Result.REJECTED;
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
    }

    private MessageStore.Deduplicated deliver(
            InboxSession session, NewMessage received, RegisteredChannel channel, DeliveryAttempt attempt) {
        // Lock the lane first. Otherwise the insert could block on a running delivery of this message, or of another
        // one with the same deduplication key.
        if (!session.lock(received.lane())) {
            throw new RejectedException(Reason.HELD_BACK, "another message of its key is being delivered");
        }
        MessageStore.Deduplicated found =
                store.deduplicate(session, received.channel(), List.of(received), KeyReader.keyPolicy(channel));
        if (found.fresh().isEmpty()) {
            return found;
        }
        NewMessage message = found.fresh().get(0);
        if (message.state() == MessageState.DISCARDED) {
            store.insert(session, found.fresh());
            return found;
        } else if (message.reason() != null) {
            throw new RejectedException(message.reason(), message.error());
        }
        store.insert(session, found.fresh());
        LaneOrder order = new LaneOrder(session, message.lane(), channel);
        InboxRow row = order.candidate();
        if (row == null) {
            throw new PausedException();
        } else if (!row.messageId().equals(message.messageId()) || order.isHeldBack(row)) {
            throw new RejectedException(Reason.HELD_BACK, "an older message of its key is in the inbox");
        }
        Outcome outcome = attempt.correlate(session, row, order);
        if (outcome instanceof Outcome.NotNext) {
            throw new RejectedException(Reason.HELD_BACK, "an older message of its key goes first");
        } else if (outcome instanceof Undelivered undelivered && undelivered.receiverPending()) {
            throw new RejectedException(Reason.HELD_BACK, undelivered.detail());
        }
        RowChange change = attempt.decide(session, row, outcome);
        if (change.state() != MessageState.DONE && change.reason() != Reason.FILTERED) {
            throw new RejectedException(Objects.requireNonNull(change.reason()), change.error());
        }
        attempt.write(session, row, change);
        return found;
    }
}
