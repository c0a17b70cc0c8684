package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only statements on what given instances have done, and where their tokens are. Each reads only the rows of these
 * instances, through an index. The parameter {@code cases} says whether the CMMN tables exist.
 */
@Internal
public interface ProgressMapper {

    /** Tables of activity instances. The runtime table has those of running instances at any history level. */
    enum ActivityTable {
        ACT_RU_ACTINST,
        ACT_HI_ACTINST
    }

    record DefinitionName(String id, String name) {}

    /** Returns the name, or else the key, of these process and case definitions. */
    List<DefinitionName> definitionNames(Collection<String> definitions, boolean cases);

    /**
     * One run of a send task.
     *
     * @param assignee may hold a {@link SendReceipt}
     * @param completed when its token left by a sequence flow; null if it has not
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

    /** Returns the ids of the activities and sequence flows that an instance has begun, in the order of their first visit. */
    List<String> visited(ActivityTable table, String instance);

    record CallRow(String activity, String called) {}

    /** Returns the latest process instances that these instances have called, newest first. */
    List<CallRow> calls(ActivityTable table, Collection<String> instances, int limit);

    record CallerRow(String called, String caller) {}

    /** Returns the callers of these instances. Those of ended instances need the {@code history}. */
    List<CallerRow> callers(Collection<String> instances, boolean history);

    record ActivityCount(String activity, Long count) {}

    List<ActivityCount> executions(String instance);

    List<ActivityCount> failedJobCounts(String instance);

    record FailedJobRow(
            String id,
            String state,
            String instance,
            @Nullable String activity,
            @Nullable String activityName,
            @Nullable Instant due,
            @Nullable String error,
            @Nullable String stackTraceId) {}

    /** Returns the failed jobs of these instances, dead-lettered ones first. A null {@code job} selects all of them. */
    List<FailedJobRow> failedJobs(Collection<String> instances, boolean cases, @Nullable String job, int limit);

    /** A job's stack trace, in UTF-8. */
    @SuppressWarnings("ArrayRecordComponent") // only carries the column
    record StackTrace(String id, byte @Nullable [] bytes) {}

    List<StackTrace> stackTraces(Collection<String> ids);
}
