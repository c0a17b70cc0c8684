package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.ProgressMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the root causes of failed jobs, so that listing the failed jobs repeatedly reads each stack trace only once.
 * Thread safe.
 */
@Internal
public final class RootCauseCache {

    private record Trace(@Nullable String id, @Nullable Integer revision) {

        static Trace of(ProgressMapper.PlacedJob job) {
            return new Trace(job.stackTraceId(), job.stackTraceRevision());
        }
    }

    /** The root causes that the last call of {@link #of} has returned. */
    private volatile Map<Trace, RootCause> known = Map.of();

    /** Returns the root cause of each given job by job id, and evicts all other jobs from the cache. */
    Map<String, RootCause> of(ProgressMapper mapper, List<ProgressMapper.PlacedJob> jobs) {
        Map<Trace, RootCause> before = known;
        Map<String, RootCause> fresh = RootCause.read(
                mapper,
                jobs.stream()
                        .filter(job -> !before.containsKey(Trace.of(job)))
                        .map(ProgressMapper.PlacedJob::stackTraceId)
                        .filter(Objects::nonNull)
                        .toList());
        Map<Trace, RootCause> now = new HashMap<>();
        Map<String, RootCause> causes = new HashMap<>();
        for (ProgressMapper.PlacedJob job : jobs) {
            RootCause cause = before.getOrDefault(Trace.of(job), fresh.get(job.stackTraceId()));
            if (cause != null) {
                now.put(Trace.of(job), cause);
            }
            causes.put(job.id(), RootCause.of(cause, job.error()));
        }
        known = now;
        return causes;
    }
}
