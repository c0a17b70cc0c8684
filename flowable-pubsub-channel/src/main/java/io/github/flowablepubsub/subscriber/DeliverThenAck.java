package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.DirectDelivery;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code policy.ack: afterCorrelation}: delivers each message on the client's own threads and acks it when that is committed.
 * Whatever is not delivered is nacked, and Pub/Sub's again. Thread safe.
 */
final class DeliverThenAck extends MessageIntake {

    /** Ordering keys with nacked messages that are remembered. */
    private static final int MAX_KEYS = 10_000;

    private final DirectDelivery delivery;

    /** Nacked messages by ordering key, until the first of them comes again. */
    private final Map<String, Set<String>> givenBack = new ConcurrentHashMap<>();

    private volatile boolean stopping;

    DeliverThenAck(ChannelId channel, ConsumerManager.Shared shared, DirectDelivery delivery) {
        super(channel, shared);
        this.delivery = delivery;
    }

    /** While the database is away the messages in the client's threads wait for it, and so do those behind them. */
    @Override
    void resume(Runnable restartSubscriber) {
        givenBack.clear();
    }

    @Override
    void add(Received received) {
        Optional<RegisteredChannel> current = shared.channels().find(channel);
        if (stopping || current.isEmpty() || isSuccessorOfNacked(received)) {
            nack(received);
            return;
        }
        long end = System.nanoTime() + shared.patience().toNanos();
        DirectDelivery.Result result = deliver(current.get(), received);
        while (result == DirectDelivery.Result.DATABASE_AWAY
                && !stopping
                && !Thread.currentThread().isInterrupted()
                && System.nanoTime() < end) {
            Uninterruptibles.sleepUninterruptibly(PAUSE);
            result = deliver(current.get(), received);
        }
        if (!received.answered().get()) {
            nack(received);
        }
    }

    private DirectDelivery.Result deliver(RegisteredChannel current, Received received) {
        long bytes = received.size() + current.inflatedSize(received.message().getData());
        return shared.delivering().withRoomFor(bytes, () -> {
            List<Item> read = read(current, List.of(received));
            if (read == null) {
                return DirectDelivery.Result.DATABASE_AWAY;
            }
            return delivery.deliver(read.get(0).row(), result -> {
                received.ack();
                committed(result);
            });
        });
    }

    private void nack(Received received) {
        String key = received.message().getOrderingKey();
        if (!key.isEmpty()) {
            if (givenBack.size() >= MAX_KEYS) {
                givenBack.clear();
            }
            givenBack
                    .computeIfAbsent(key, any -> ConcurrentHashMap.newKeySet())
                    .add(received.message().getMessageId());
        }
        nackUnanswered(List.of(received));
    }

    /**
     * The client may still have messages that come after a nacked one of their ordering key. Each is nacked once, as it must not
     * overtake that one; Pub/Sub delivers all of them again, in order.
     */
    private boolean isSuccessorOfNacked(Received received) {
        String key = received.message().getOrderingKey();
        Set<String> before = givenBack.get(key);
        boolean again = before != null && before.contains(received.message().getMessageId());
        if (again) {
            givenBack.remove(key);
        }
        return before != null && !again;
    }

    /** The client waits for the messages in its threads; the others are nacked as their turn comes. */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
    }
}
