package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Bpmn;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.jspecify.annotations.Nullable;

/** Tells where a send task publishes, and which of its jobs stand for an unsent event. */
@Internal
public final class SendTasks {

    private SendTasks() {}

    /** Returns the task's channel keys, separated by commas. */
    public static String channelKeys(SendEventServiceTask task) {
        return Bpmn.extensions(task).text("channelKey");
    }

    /**
     * Returns the Pub/Sub channels among a send task's channel keys. An expression is returned as it is, because it may
     * evaluate to a Pub/Sub channel.
     */
    public static List<String> channels(String keys, Predicate<String> isPubSub) {
        return keys.contains("{")
                ? List.of(keys)
                : Stream.of(keys.split(",", -1)).filter(isPubSub).toList();
    }

    /** Returns whether a send task has yet to send its event while it has a job of this handler type. */
    public static boolean precedesSend(@Nullable String handler) {
        return "async-send-event".equals(handler) || "async-continuation".equals(handler);
    }
}
