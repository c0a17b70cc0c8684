package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.store.InboxSession;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queries about process instances that {@link PubSubInboxService} offers. Each runs in a transaction of its own.
 */
@Internal
public interface InstanceQueries {

    Waits waiting(Waits.Filter filter, @Nullable String after, int limit);

    List<WaitingInstance> similar(long row);

    List<InboxMessage> similarMessages(String key);

    /**
     * Describes the message that an instance waits for.
     *
     * @param tenant the instance's tenant; empty if it has none
     * @param values the awaited correlation values by parameter name; empty if they can't be recovered
     * @param channels the channels that may deliver the awaited message, the likeliest first
     * @param lasting whether the receiver may keep waiting after a delivery, as a non-interrupting event or a case
     *     listener does
     * @param recentEvents the events that each of the channels has received lately; empty if there is only one channel
     */
    record Awaited(
            WaitingInstance waiting,
            String tenant,
            Map<String, String> values,
            List<RegisteredChannel> channels,
            boolean lasting,
            Map<ChannelId, Set<String>> recentEvents) {

        boolean hasComeOn(RegisteredChannel channel) {
            return recentEvents.getOrDefault(channel.id(), Set.of()).contains(Keys.indexed(eventOn(channel)));
        }

        /**
         * Returns the event key that the awaited message has on the given channel. If the instance waits for a plain
         * BPMN message, returns the key of the event that the channel delivers as that BPMN message.
         */
        String eventOn(RegisteredChannel channel) {
            String assumed = Objects.requireNonNullElse(channel.config().onlyEvent(), waiting.event());
            return channel.config().eventsOfMessage(waiting.event(), assumed).stream()
                    .findFirst()
                    .orElse(waiting.event());
        }
    }

    /**
     * Describes the message that an event subscription waits for, within the caller's transaction. Returns null if the
     * instance has no such event subscription.
     */
    @Nullable
    Awaited awaited(InboxSession session, String instance, String subscription);

    Sends sends(int limit);

    /** Finds an instance's business key or correlation key, within the caller's transaction; null if it has neither. */
    @Nullable
    String keyOf(InboxSession session, String instance);

    /**
     * Finds the event that a send job has yet to publish, within the caller's transaction. Returns null if the id is
     * not that of a send job with an unsent event.
     */
    Sends.@Nullable Send unsent(InboxSession session, String job);

    /**
     * Finds a failed job, within the caller's transaction; null if there is none.
     *
     * @param instance the instance that must have the job; null for any process instance
     */
    @Nullable
    FailedJob failedJob(InboxSession session, @Nullable String instance, String job);

    FailedJobs failedJobs(int limit);

    FailedJobs.Members failedJobsOf(String group, int limit);

    LateJobs lateJobs(int limit);

    SuspendedInstances suspended(int limit);

    /**
     * Returns the warning for an edit that changes or removes a message's correlation key; null if no warning is
     * needed.
     */
    @Nullable
    String keyChangeWarning(String from, @Nullable String to);

    Timeline search(String text);

    Timeline timeline(long row);

    Optional<Diagram> diagram(String instance);

    Optional<Progress> progress(String instance);

    InstanceVariables variables(String instance);
}
