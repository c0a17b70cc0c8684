package io.github.flowablepubsub.subscriber;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.assertj.core.util.introspection.FieldSupport;

/** Reads a consumer's private state, so that a test can wait for a step that neither Pub/Sub nor the status shows. */
public final class Intakes {

    private Intakes() {}

    /** Returns how many received messages wait for the next batch of an {@code afterStore} channel. */
    public static int queued(PubSubRuntime runtime, ChannelId channel) {
        return ((Collection<?>) field(of(runtime, channel), "incoming")).size();
    }

    /**
     * Records what an {@code afterCorrelation} channel replies to Google's client from now on, as "ack ID" or "nack
     * ID". The server can't show that, because the client may drop the last replies of a subscriber that stops.
     */
    @SuppressWarnings("unchecked")
    static List<String> recordReplies(PubSubRuntime runtime, ChannelId channel) throws ReflectiveOperationException {
        List<String> replies = new CopyOnWriteArrayList<>();
        Object held = field(of(runtime, channel), "held");
        Field delivery = HeldMessages.class.getDeclaredField("delivery");
        delivery.setAccessible(true);
        var original = (BiConsumer<OutstandingMessage, Object>) delivery.get(held);
        BiConsumer<OutstandingMessage, Object> recorded =
                (message, waiter) -> original.accept(recording(message, replies), waiter);
        delivery.set(held, recorded);
        return replies;
    }

    private static OutstandingMessage recording(OutstandingMessage received, List<String> replies) {
        AckReplyConsumer reply = new AckReplyConsumer() {
            @Override
            public void ack() {
                replies.add("ack " + received.message().getMessageId());
                received.reply().ack();
            }

            @Override
            public void nack() {
                replies.add("nack " + received.message().getMessageId());
                received.reply().nack();
            }
        };
        return new OutstandingMessage(
                received.message(),
                received.arrival(),
                reply,
                received.onAnswer(),
                received.answered(),
                received.keys(),
                received.session(),
                received.nackedKeys());
    }

    /** Returns the intake of a channel with one subscription. Its counters stay readable after the node has stopped. */
    static MessageIntake of(PubSubRuntime runtime, ChannelId channel) {
        Map<?, ?> byChannel = (Map<?, ?>) field(runtime, "node.consumers.consumers");
        Collection<?> adapters = (Collection<?>) field(byChannel.get(channel), "all");
        return (MessageIntake) field(Iterables.getOnlyElement(adapters), "intake");
    }

    private static Object field(Object owner, String path) {
        return FieldSupport.extraction().fieldValue(path, Object.class, owner);
    }
}
