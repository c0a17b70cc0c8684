package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.DirectDelivery;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.List;

/**
 * {@code policy.ack: afterCorrelation}: delivers each message on the client's own threads and acks it when that is committed.
 * Whatever is not delivered is nacked, and Pub/Sub's again. Thread safe.
 */
final class DeliverThenAck extends MessageIntake {

    private final DirectDelivery delivery;

    private volatile boolean stopping;

    DeliverThenAck(ChannelId channel, IntakeContext context, DirectDelivery delivery) {
        super(channel, context);
        this.delivery = delivery;
    }

    /** While the database is away the messages in the client's threads wait for it, and so do those behind them. */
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

    /** Holds the message for as long as the channel is paused, and for a while if the database is unavailable. */
    private void deliverPatiently(Received received) {
        long end = System.nanoTime() + context.patience().toNanos();
        while (!isStopped(received)) {
            RegisteredChannel current = context.channels().find(channel).orElse(null);
            DirectDelivery.Result result =
                    current == null ? DirectDelivery.Result.REJECTED : deliver(current, received);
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

    /** The client waits for the messages in its threads; the others are nacked as their turn comes. */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
    }
}
