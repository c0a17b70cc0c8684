package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The history and current waits of one business object, such as an order: its messages, instances and operator actions.
 *
 * @param entries what has happened, oldest first
 * @param waiting the messages that its instances wait for now
 * @param unsent the events that they have not published yet
 * @param suggestions other keys that begin with the search text
 * @param complete false if there are more messages, instances or operator actions than a timeline holds
 * @param failedJobs up to 200 failed jobs of its instances, dead-lettered ones first, without those of {@code unsent}
 * @param moreSuggestions whether more keys begin with the search text than {@code suggestions} holds
 */
public record Timeline(
        List<Entry> entries,
        List<Instance> instances,
        List<WaitingInstance> waiting,
        List<Sends.Send> unsent,
        List<String> suggestions,
        boolean complete,
        List<FailedJob> failedJobs,
        boolean moreSuggestions) {

    /** Creates a timeline whose suggestions are complete. */
    public Timeline(
            List<Entry> entries,
            List<Instance> instances,
            List<WaitingInstance> waiting,
            List<Sends.Send> unsent,
            List<String> suggestions,
            boolean complete,
            List<FailedJob> failedJobs) {
        this(entries, instances, waiting, unsent, suggestions, complete, failedJobs, false);
    }

    /** Creates a timeline without failed jobs. */
    public Timeline(
            List<Entry> entries,
            List<Instance> instances,
            List<WaitingInstance> waiting,
            List<Sends.Send> unsent,
            List<String> suggestions,
            boolean complete) {
        this(entries, instances, waiting, unsent, suggestions, complete, List.of());
    }

    /** The status of a process or case instance. */
    public enum Status {
        /** The instance is active. */
        RUNNING,
        /** The instance can't continue until it is activated. */
        SUSPENDED,
        /** The instance has run to its end. */
        ENDED,
        /** A terminate end event or an error has ended the process instance, or the case was terminated. */
        TERMINATED,
        /** The process instance was deleted, or its call activity was interrupted. */
        CANCELLED
    }

    /**
     * An activity at which a running process instance has tokens.
     *
     * @param name its name in the model; null if it has none
     * @param due when its timer fires; null unless the kind is {@code TIMER}
     */
    public record Position(String activity, @Nullable String name, Kind kind, @Nullable Instant due) {

        /** What a token waits for at its position. */
        public enum Kind {
            /** A person has to complete the task. */
            USER_TASK,
            /** A timer has to fire. */
            TIMER,
            /** A called process has to end. */
            CALL,
            /** Other tokens have to arrive at the gateway. */
            JOIN,
            /** The token waits for anything else, such as a message or a job. */
            OTHER
        }
    }

    /**
     * Where a process instance has ended. Each element is given by its name, or by its id if it has none.
     *
     * @param endEvent the last end event that it reached; null if it reached none
     * @param subProcess the event sub-process that interrupted it; null if none did
     */
    public record Ending(@Nullable String endEvent, @Nullable String subProcess) {}

    /**
     * A process or case instance that belongs to a timeline.
     *
     * @param ended null while it runs
     * @param name name of the process or case, or its key if it has none
     * @param correlationKey the key of the message that started it or first triggered it; else the key that it waits
     *     for, or the values of its variables that are named like a correlation parameter. Keys within a
     *     multi-instance activity do not count. Null if none is known
     * @param caller id of the process instance whose call activity started it; null if there is none
     * @param activityNames the model's names of the activities that the timeline's entries and waits refer to, by id
     * @param tenant empty if it has none
     * @param positions where its tokens are; empty for a case, and once it has ended
     * @param ending null while it runs, for a case, and if the engine's history does not show where it ended
     */
    public record Instance(
            String id,
            String definition,
            @Nullable String businessKey,
            @Nullable Instant started,
            @Nullable Instant ended,
            String name,
            @Nullable String correlationKey,
            @Nullable String caller,
            Map<String, String> activityNames,
            Status status,
            String tenant,
            List<Position> positions,
            @Nullable Ending ending) {

        /** Creates an instance whose ending is not known. */
        public Instance(
                String id,
                String definition,
                @Nullable String businessKey,
                @Nullable Instant started,
                @Nullable Instant ended,
                String name,
                @Nullable String correlationKey,
                @Nullable String caller,
                Map<String, String> activityNames,
                Status status,
                String tenant,
                List<Position> positions) {
            this(
                    id,
                    definition,
                    businessKey,
                    started,
                    ended,
                    name,
                    correlationKey,
                    caller,
                    activityNames,
                    status,
                    tenant,
                    positions,
                    null);
        }

        /** Creates a running or ended instance without a tenant and positions. */
        public Instance(
                String id,
                String definition,
                @Nullable String businessKey,
                @Nullable Instant started,
                @Nullable Instant ended,
                String name,
                @Nullable String correlationKey,
                @Nullable String caller,
                Map<String, String> activityNames) {
            this(
                    id,
                    definition,
                    businessKey,
                    started,
                    ended,
                    name,
                    correlationKey,
                    caller,
                    activityNames,
                    ended == null ? Status.RUNNING : Status.ENDED,
                    "",
                    List.of());
        }

        /** Creates an instance that is named by its definition's id, and has no caller. */
        public Instance(
                String id,
                String definition,
                @Nullable String businessKey,
                @Nullable Instant started,
                @Nullable Instant ended) {
            this(id, definition, businessKey, started, ended, definition, null, null, Map.of());
        }
    }

    /** One thing that happened in a timeline. Later releases may add kinds of entry. */
    public sealed interface Entry {
        /** Returns the time at which the entry happened. */
        Instant at();
    }

    /** A process or case instance started. */
    public record Started(Instant at, String instance) implements Entry {}

    /** A process or case instance ended. */
    public record Ended(Instant at, String instance) implements Entry {}

    /** A process instance reached the user task, timer or other step at which it now waits. */
    public record Reached(Instant at, String instance, String activity) implements Entry {}

    /** A timer of a process instance fired. */
    public record Fired(Instant at, String instance, String activity) implements Entry {}

    /** A user task of a process instance was completed. */
    public record Completed(Instant at, String instance, String activity) implements Entry {}

    /**
     * A process instance stopped waiting for a message that had already been published, for example because a timer
     * fired while the channel was paused. The message has not been delivered since.
     */
    public record Missed(Instant at, long row, String event, String instance, String activity) implements Entry {}

    /**
     * A message was received. The state and reason are its current ones, not those at that time.
     *
     * @param messageName the name of the plain BPMN message as which its channel delivers it; null for a registry event
     */
    public record Received(
            Instant at,
            long row,
            String channel,
            @Nullable String event,
            @Nullable String correlationKey,
            MessageState state,
            @Nullable String reason,
            @Nullable String messageName)
            implements Entry {

        /** Creates the entry of a registry event. */
        public Received(
                Instant at,
                long row,
                String channel,
                @Nullable String event,
                @Nullable String correlationKey,
                MessageState state,
                @Nullable String reason) {
            this(at, row, channel, event, correlationKey, state, reason, null);
        }
    }

    /** A message triggered or started an instance. */
    public record Delivered(Instant at, long row, @Nullable String event, String instance, @Nullable String activity)
            implements Entry {}

    /** Pub/Sub confirmed an event, at this time. */
    public record Sent(Instant at, String channel, String event, String instance, String activity) implements Entry {}

    /**
     * A send task began at this time, and neither a job nor a confirmation of it is recorded. It was cancelled or
     * skipped, or run by an earlier release. The event may or may not have been published.
     */
    public record Unconfirmed(Instant at, String event, String instance, String activity) implements Entry {}

    /** An operator acted on a message, a send or a job. */
    public record Action(Instant at, AuditEntry audit) implements Entry {}
}
