package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statements that hold a timer behind a message. A held timer is an executable job with a lock owner of its own. */
@Internal
public interface TimerMapper {

    /** How far from a timer's scope the search for waits reaches. */
    enum Reach {
        /** The execution with the given id, and its children. */
        CHILDREN,
        /** The process instance with the given id. */
        INSTANCE,
        /** The root instance with the given id, and all that it calls. */
        ROOT
    }

    /**
     * An execution, with one of its event subscriptions if it has any.
     *
     * @param parent for a called process instance, the execution of the call activity
     */
    record Token(
            String id,
            @Nullable String parent,
            String instance,
            String definition,
            @Nullable String activity,
            String tenant,
            @Nullable String eventType,
            @Nullable String messageName,
            @Nullable String configuration) {}

    /** Returns the executions, with their subscriptions to events and BPMN messages. */
    List<Token> tokens(Reach reach, String id);

    record OpenMessage(Long row, @Nullable String correlationKey) {}

    /** Returns a channel's open messages that were published before a time. A null argument restricts nothing. */
    List<OpenMessage> openBefore(
            ChannelId channel,
            @Nullable Collection<String> events,
            @Nullable String key,
            @Nullable String tenant,
            OffsetDateTime before,
            int limit);

    /** Returns those of the inbox rows that are open. */
    List<Long> stillOpen(Collection<Long> rows);

    /** A timer's job. */
    record Timer(String job, String execution, String instance, Instant due, Instant lockedUntil) {}

    /** Returns the held timers of these instances, or with null those of all instances, oldest first. */
    List<Timer> held(@Nullable Collection<String> instances);

    /**
     * Holds a job, unless it has changed. Like the next two statements, it keeps the job's revision, so that a running
     * delivery can still remove the job.
     */
    int hold(String job, int revision, Instant until);

    int extend(String job, Instant until);

    /** Offers a held job to the executors again. Its age restarts, so that it does not count as late. */
    int release(String job, Instant now);
}
