package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.Collection;
import java.util.Map;
import org.assertj.core.util.introspection.FieldSupport;

/** Reads a consumer's private state, so that a test can wait for a step that neither Pub/Sub nor the status shows. */
public final class Intakes {

    private Intakes() {}

    /** Returns how many received messages wait for the next batch of an {@code afterStore} channel. */
    public static int queued(PubSubRuntime runtime, ChannelId channel) {
        return ((Collection<?>) field(of(runtime, channel), "incoming")).size();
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
