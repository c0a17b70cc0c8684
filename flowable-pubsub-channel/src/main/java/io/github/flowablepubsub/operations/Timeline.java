package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history and current waits of one business object, such as an order: its messages, instances and operator actions.
 *
 * @param entries what has happened, oldest first
 * @param waiting the messages that its instances wait for now
 * @param unsent the events that they have not published yet
 * @param suggestions other keys that begin with the search text
 * @param complete false if there are more messages, instances or operator actions than a timeline holds
 */
public record Timeline(
        List<Entry> entries,
        List<Instance> instances,
        List<WaitingInstance> waiting,
        List<Sends.Send> unsent,
        List<String> suggestions,
        boolean complete) {

    /**
     * A process or case instance that belongs to a timeline.
     *
     * @param ended null while it runs
     */
    public record Instance(
            String id,
            String definition,
            @Nullable String businessKey,
            @Nullable Instant started,
            @Nullable Instant ended) {}

    /** One thing that happened in a timeline. Later releases may add kinds of entry. */
    public sealed interface Entry {
        /** Returns the time at which the entry happened. */
        Instant at();
    }

    /** A process or case instance started. */
    public record Started(Instant at, String instance) implements Entry {}

    /** A process or case instance ended. */
    public record Ended(Instant at, String instance) implements Entry {}

    /** A message was received. The state and reason are its current ones, not those at that time. */
    public record Received(
            Instant at,
            long row,
            String channel,
            @Nullable String event,
            @Nullable String correlationKey,
            MessageState state,
            @Nullable String reason)
            implements Entry {}

    /** A message triggered or started an instance. */
    public record Delivered(Instant at, long row, @Nullable String event, String instance, @Nullable String activity)
            implements Entry {}

    /** An event was published. For a task that waits for a reply, the time is that of the task's start. */
    public record Sent(Instant at, String channel, String event, String instance, String activity) implements Entry {}

    /** An operator acted on a message or a send. */
    public record Action(Instant at, AuditEntry audit) implements Entry {}
}
