package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries on the progress of instances: the activities that they have run, the positions of their tokens, and
 * failed jobs or suspensions. A query for given instances reads only those instances' rows, through an index. The
 * parameter {@code cases} says whether the CMMN tables exist.
 */
@Internal
public interface ProgressMapper {

    /**
     * Flowable's tables of activity instances. The runtime table covers running process instances, whatever the history
     * level.
     */
    enum ActivityTable {
        ACT_RU_ACTINST,
        ACT_HI_ACTINST
    }

    /**
     * A process or case definition.
     *
     * @param name the definition's name, or its key if it has no name
     * @param tenant the tenant id; empty without a tenant
     */
    record DefinitionRow(String id, String key, String name, String tenant, Boolean isCase) {}

    List<DefinitionRow> definitions(Collection<String> definitions, boolean cases);

    /**
     * One run of a send task.
     *
     * @param assignee the activity instance's assignee column, which may hold a {@link SendReceipt}
     * @param completed when the token left the task by a sequence flow; null if the token has not left that way
     */
    record SendRun(
            String definition,
            String activity,
            String execution,
            Instant started,
            @Nullable Instant ended,
            @Nullable String assignee,
            @Nullable Instant completed) {}

    /** Returns an instance's latest runs of send tasks, newest first. */
    List<SendRun> sendRuns(ActivityTable table, String instance, int limit);

    /**
     * One run of an activity or sequence flow.
     *
     * @param cancelled whether Flowable has recorded a delete reason for the run
     * @param firstOfTransaction whether its transaction had started no other run before
     */
    record Run(
            String id,
            String activity,
            String execution,
            Instant started,
            @Nullable Instant ended,
            Boolean cancelled,
            Boolean firstOfTransaction) {}

    /** Returns an instance's latest activity instances, newest first. */
    List<Run> runs(ActivityTable table, String instance, int limit);

    /** The runs of one step with one outcome, and when the first and the last of them ended. */
    record StepRow(String activity, Boolean interrupted, Long count, Instant first, Instant last) {}

    /**
     * Counts the ended runs of an instance's activities that run code, in the order of their last runs.
     *
     * @param sequential the activities that finish with the delete reason {@code MI_END}
     * @param interrupted the ids of the runs that count as interrupted whatever their delete reason
     */
    List<StepRow> steps(
            ActivityTable table, String instance, Collection<String> sequential, Collection<String> interrupted);

    /**
     * A node of the execution tree.
     *
     * @param parent for a called process instance, the execution of the call activity
     * @param subscription the id of the wait by which the execution was found, if any
     */
    record ExecutionRow(String id, @Nullable String parent, @Nullable String subscription) {}

    /** Returns the executions of these event subscriptions or, for a look-up's waits, activity instances. */
    List<ExecutionRow> waitingExecutions(Collection<String> ids);

    List<ExecutionRow> executionsById(Collection<String> ids);

    /** A timer event that has not fired yet, with the parent of its execution. */
    record TimerRow(String parent, String definition, String activity, Instant due) {}

    /** Returns the timers of these executions' children, earliest first. Dead-lettered timers are left out. */
    List<TimerRow> timersBelow(Collection<String> ids);

    /** Returns the newest message of each key, event, channel, tenant and state, newest first. */
    List<InboxMessage> newestOfEachKind(Collection<String> keys);

    /**
     * Returns the last values of an instance's variables from the history, which also has the variables of ended
     * scopes.
     */
    List<InstanceMapper.VariableText> historicVariables(String instance, Collection<String> names, int limit);

    /** Returns the newest messages with these correlation keys that have not been delivered. */
    List<InboxMessage> undelivered(Collection<String> keys, int limit);

    /** A suspected resend, and the row that it may repeat. */
    record Resend(Long row, Long original) {}

    /** Returns the suspected resends among these rows. */
    List<Resend> resends(Collection<Long> rows);

    /** Returns the correlation keys of an event's unfinished messages. Reads up to {@code limit} rows of each state. */
    List<String> unfinishedKeys(String event, int limit);

    /**
     * How often an instance has run one activity or sequence flow.
     *
     * @param cancelled the number of runs that have a delete reason
     * @param dropped how many of the cancelled runs were cancelled by an event-based gateway
     */
    record Visit(String activity, Long completed, Long cancelled, Long dropped) {}

    /** Returns the activities and sequence flows that an instance has begun, in the order of their first visit. */
    List<Visit> visits(ActivityTable table, String instance);

    /**
     * An activity that has tokens.
     *
     * @param due when its next timer fires; null if it has none
     * @param since when its first token arrived; null if the engine has not recorded that
     */
    record PositionRow(String activity, @Nullable Instant due, @Nullable Instant since) {}

    List<PositionRow> positions(String instance);

    record CallRow(String activity, String called) {}

    /** Returns the latest process instances that these instances have called, newest first. */
    List<CallRow> calls(ActivityTable table, Collection<String> instances, int limit);

    record CallerRow(String called, String caller) {}

    /**
     * Returns the instances that called these instances. The caller of an ended instance is found only with {@code
     * history}.
     */
    List<CallerRow> callers(Collection<String> instances, boolean history);

    record ActivityCount(String activity, Long count) {}

    List<ActivityCount> executions(String instance);

    List<ActivityCount> failedJobCounts(String instance);

    /** Counts an instance's jobs that are to begin an asynchronous activity, whatever their state. */
    List<ActivityCount> continuationJobCounts(String instance);

    record FailedJobRow(
            String id,
            String state,
            String instance,
            @Nullable String activity,
            @Nullable String activityName,
            @Nullable Instant due,
            @Nullable String error,
            @Nullable String stackTraceId) {}

    /**
     * Returns failed jobs filtered by instance or job id, dead-lettered ones first. A null argument does not restrict
     * the result.
     */
    List<FailedJobRow> failedJobs(
            @Nullable Collection<String> instances, boolean cases, @Nullable String job, int limit);

    /** A job's stack trace, in UTF-8. */
    @SuppressWarnings("ArrayRecordComponent") // the record is never compared
    record StackTrace(String id, byte @Nullable [] bytes) {}

    List<StackTrace> stackTraces(Collection<String> ids);

    /**
     * The failed or pending jobs of one type at one activity of a process or case definition.
     *
     * @param root the definition of the instance's caller; null if it has none. If processes call each other, this is
     *     the process at the top of the call chain
     * @param activityName the activity's name as recorded in the jobs
     */
    record JobPlace(
            String id,
            String definition,
            @Nullable String root,
            @Nullable String activity,
            @Nullable String activityName,
            @Nullable String handler,
            Long jobs,
            Long deadLettered) {}

    /**
     * Counts the failed jobs of all process and case instances, grouped by definition, calling definition, activity and
     * job type.
     */
    List<JobPlace> failedJobPlaces(boolean cases);

    /**
     * A failed job. Its {@code place} is the id of its group, a {@link JobPlace}.
     *
     * @param stackTraceRevision changes when a further failure overwrites the stack trace
     */
    record PlacedJob(
            String id,
            String place,
            String state,
            Boolean suspended,
            String instance,
            @Nullable String businessKey,
            @Nullable Instant created,
            @Nullable Instant due,
            @Nullable String error,
            @Nullable String stackTraceId,
            @Nullable Integer stackTraceRevision) {}

    /**
     * Returns the failed jobs in the groups ({@link JobPlace}) with these ids: dead-lettered ones first, then oldest
     * first.
     */
    List<PlacedJob> failedJobsAt(Collection<String> places, boolean cases, int limit);

    /**
     * Groups the jobs that are due and have not failed, as {@link #failedJobPlaces} does. Null stands for all instances.
     */
    List<JobPlace> pendingJobPlaces(@Nullable Collection<String> instances, Instant now, boolean cases);

    /**
     * A job that is due and has not failed. Its {@code place} is the id of a {@link JobPlace}.
     *
     * @param correlationId stays the same when Flowable replaces the job with a copy
     * @param jobLock when the job's lock expires; null if it has none
     * @param instanceLock when the instance's lock expires; null if it has none, or the job does not need it
     */
    record PendingJobRow(
            String id,
            String correlationId,
            String place,
            String instance,
            @Nullable String businessKey,
            Instant created,
            @Nullable Instant due,
            @Nullable Instant jobLock,
            @Nullable String jobOwner,
            @Nullable String instanceOwner,
            @Nullable Instant instanceLock) {}

    /** Returns the oldest pending jobs in the groups with these ids. Null stands for all instances. */
    List<PendingJobRow> pendingJobsAt(
            Collection<String> places, @Nullable Collection<String> instances, Instant now, boolean cases, int limit);

    record SuspendedGroup(String id, String definition, @Nullable String root, Long instances) {}

    /** Counts all suspended process instances. */
    List<SuspendedGroup> suspendedGroups(boolean cases);

    record SuspendedRow(String id, String definition, @Nullable String businessKey) {}

    /** Returns the suspended process instances of these groups, oldest first. */
    List<SuspendedRow> suspended(Collection<String> groups, boolean cases, int limit);

    record ModelPlace(String definition, String activity) {}

    /** Returns each sub-process that is running, and each place of an inactive token. Null stands for all instances. */
    List<ModelPlace> subProcessesAndInactivePlaces(@Nullable Collection<String> instances);

    /**
     * A scope in which no token can move.
     *
     * @param id the id of its execution
     * @param join one of the gateways at which its tokens wait; null if it has no token
     */
    record StrandedScope(
            String id,
            String instance,
            String definition,
            @Nullable String root,
            @Nullable String join,
            @Nullable String businessKey) {

        /** Returns the definition and that of the caller, as {@code definition|root}. */
        public String group() {
            return definition + "|" + (root == null ? "" : root);
        }
    }

    /**
     * Returns the running process instances and sub-processes that have no job, and no token except at a join, newest
     * first.
     *
     * @param instances null for all instances
     * @param skipped the {@linkplain StrandedScope#group groups} to leave out
     * @param subProcesses the sub-processes to check, as {@code definition|subProcess}
     * @param boundaryEvents their boundary events, as {@code definition|subProcess|event}
     * @param joins the parallel gateways, as {@code definition|gateway}
     */
    List<StrandedScope> strandedScopes(
            @Nullable Collection<String> instances,
            Collection<String> skipped,
            Collection<String> subProcesses,
            Collection<String> boundaryEvents,
            Collection<String> joins,
            boolean cases,
            int limit);

    /**
     * Returns those of the process instances that a message has reached, itself or through its root instance, as far as
     * retention has left a trace.
     *
     * @param locks the pseudo-channel of the instance locks
     */
    List<String> reachedByMessages(Collection<String> instances, ChannelId locks);

    /** Returns whether any instance of a call hierarchy has a job that runs, or waits for a thread. */
    boolean hasJob(@Param("root") String root);
}
