package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is known about one order.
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
     * A process or case instance.
     *
     * @param ended null while it runs
     */
    public record Instance(
            String id,
            String definition,
            @Nullable String businessKey,
            @Nullable Instant started,
            @Nullable Instant ended) {}

    public sealed interface Entry {
        Instant at();
    }

    public record Started(Instant at, String instance) implements Entry {}

    public record Ended(Instant at, String instance) implements Entry {}

    /** A message arrived. State and reason are its current ones. */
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

    public record Action(Instant at, AuditEntry audit) implements Entry {}
}
