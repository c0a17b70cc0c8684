package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statements that hold a timer behind a message. A held timer is an executable job with a lock owner of its own. */
@Internal
public interface TimerMapper {

    /** Flowable's handler of the job that fires a timer event of a process. */
    String PROCESS_TIMER = "trigger-timer";

    /** The same for a case. Flowable's constant is missing without a CMMN engine. */
    String CASE_TIMER = "cmmn-trigger-timer";

    /** How far from a timer's scope the search for waits reaches. */
    enum Reach {
        /** The execution with the given id, and its children. */
        CHILDREN,
        /** The process instance with the given id. */
        INSTANCE,
        /** The root instance with the given id, and all that it calls. */
        ROOT,
        /** The available event listeners of the case instance with the given id. */
        CASE
    }

    /**
     * An execution or plan item instance, with one of its event subscriptions if it has any.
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

    /** Returns the row of an open message that was published before a time. A null tenant restricts nothing. */
    @Nullable
    Long openOfEvent(ChannelId channel, String event, @Nullable String tenant, OffsetDateTime before);

    /** An inbox row. Each attempt, repair or discard changes its state or its next attempt. */
    record RowVersion(Long row, MessageState state, @Nullable OffsetDateTime nextAttempt) {}

    /**
     * Returns an unfinished message with one of these correlation keys, which was published before a time.
     *
     * @param offeredBy leaves out an early message whose next attempt is later
     * @param parkedWithin see {@link OrderMapper.Search}
     */
    @Nullable
    RowVersion unfinishedWithKey(
            ChannelId channel,
            String event,
            Collection<String> keys,
            @Nullable String tenant,
            OffsetDateTime before,
            OffsetDateTime offeredBy,
            long parkedWithin);

    List<RowVersion> versions(Collection<Long> rows);

    /**
     * A timer event of a process or case.
     *
     * @param token its execution, or its plan item instance
     */
    record DueTimer(String token, boolean ofCase, Instant due) {}

    /** A timer's job. */
    record Timer(String job, String token, String handler, String instance, Instant due, Instant lockedUntil) {

        public DueTimer event() {
            return new DueTimer(token, CASE_TIMER.equals(handler), due);
        }
    }

    /**
     * A timer that is neither dead-lettered nor suspended.
     *
     * @param scope the parent of its execution; null for a case
     * @param created also when its last hold ended
     */
    record PendingTimer(
            String token,
            String handler,
            @Nullable String scope,
            Instant due,
            @Nullable Instant created,
            Boolean held) {

        public DueTimer event() {
            return new DueTimer(token, CASE_TIMER.equals(handler), due);
        }
    }

    /**
     * Returns the timers that were due before a time, oldest first. At least one id is required.
     *
     * @param roots root process instances, with all processes that they call
     */
    List<PendingTimer> dueBefore(
            Collection<String> instances, Collection<String> roots, Collection<String> cases, Instant before);

    /** When a node last recorded that it runs an executor, and the database's time, both in microseconds. */
    record Announcement(String at, Integer node, Long now) {}

    @Nullable
    Announcement announcement(String property);

    int announce(String property, int node);

    int announceFirst(String property, int node);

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
