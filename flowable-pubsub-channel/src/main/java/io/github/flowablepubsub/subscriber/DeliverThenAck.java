package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.DirectDelivery;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.pipeline.SchemaUnavailableException;
import java.util.List;

/**
 * The intake for {@code policy.ack: afterCorrelation}. It delivers each message on the subscriber's callback thread,
 * and acks it after the commit. A message that is not delivered is nacked. Thread safe.
 */
final class DeliverThenAck extends MessageIntake {

    private final DirectDelivery delivery;

    private volatile boolean stopping;

    DeliverThenAck(ChannelId channel, IntakeContext context, DirectDelivery delivery) {
        super(channel, context);
        this.delivery = delivery;
    }

    /**
     * Does nothing, because this intake never restarts the subscriber. During a database outage, messages wait in the
     * callback threads, and further ones queue behind them.
     */
    @Override
    void resume(Runnable restartSubscriber) {}

    @Override
    void add(Received received) {
        try {
            if (!received.followsNacked()) {
                deliverPatiently(received);
            }
        } finally {
            nackInOrder(List.of(received));
        }
    }

    /**
     * Delivers a message. Holds it for as long as the channel is paused or its schema revision is unavailable, and up
     * to a timeout while the database is unavailable.
     */
    private void deliverPatiently(Received received) {
        long end = System.nanoTime() + context.patience().toNanos();
        while (!isStopped(received)) {
            RegisteredChannel current = context.channels().find(channel).orElse(null);
            DirectDelivery.Result result;
            try {
                result = current == null ? DirectDelivery.Result.REJECTED : deliver(current, received);
            } catch (SchemaUnavailableException e) {
                Uninterruptibles.sleepUninterruptibly(PAUSE);
                end = System.nanoTime() + context.patience().toNanos();
                continue;
            }
            if (result == DirectDelivery.Result.PAUSED) {
                context.pauses().awaitResume(channel, () -> isStopped(received));
                end = System.nanoTime() + context.patience().toNanos();
            } else if (result == DirectDelivery.Result.DATABASE_AWAY && System.nanoTime() - end < 0) {
                Uninterruptibles.sleepUninterruptibly(PAUSE);
            } else {
                return;
            }
        }
    }

    private boolean isStopped(Received received) {
        return stopping
                || received.session().isAbandoned()
                || Thread.currentThread().isInterrupted();
    }

    private DirectDelivery.Result deliver(RegisteredChannel current, Received received) {
        long bytes = received.size() + current.inflatedSize(received.message().getData());
        return context.capacity().delivering().withRoomFor(channel, bytes, () -> {
            List<Item> read = read(current, List.of(received));
            if (read == null) {
                return DirectDelivery.Result.DATABASE_AWAY;
            }
            return delivery.deliver(read.get(0).row(), () -> isStopped(received), result -> {
                received.ack();
                committed(result);
            });
        });
    }

    /**
     * Stops without waiting. The client library waits for running deliveries, and queued messages are nacked when they
     * reach a callback thread.
     */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
    }
}
