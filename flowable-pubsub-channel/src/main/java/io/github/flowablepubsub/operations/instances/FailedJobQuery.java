package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the failed jobs of some instances, within a transaction. */
@Internal
public final class FailedJobQuery {

    private final ProgressMapper mapper;

    public FailedJobQuery(InboxSession session) {
        this.mapper = session.progress();
    }

    /** Returns the failed jobs, dead-lettered ones first. A null argument does not restrict the result. */
    public List<FailedJob> find(@Nullable Collection<String> instances, @Nullable String job, int limit) {
        List<ProgressMapper.FailedJobRow> rows = mapper.failedJobs(instances, Definitions.hasCases(), job, limit);
        List<String> stackTraces = rows.stream()
                .map(ProgressMapper.FailedJobRow::stackTraceId)
                .filter(Objects::nonNull)
                .toList();
        Map<String, RootCause> causes = new HashMap<>();
        Map<String, @Nullable String> frames = new HashMap<>();
        RootCause.load(mapper, stackTraces, (id, text) -> {
            PrintedTrace trace = new PrintedTrace(text);
            causes.put(id, trace.rootCause());
            frames.put(id, trace.selectedFrames());
        });
        return rows.stream()
                .map(row -> {
                    FailedJob.State state = FailedJob.State.valueOf(row.state());
                    RootCause cause = RootCause.of(causes.get(row.stackTraceId()), row.error());
                    return new FailedJob(
                            row.id(),
                            state,
                            row.instance(),
                            row.activity(),
                            row.activityName() == null || row.activityName().isBlank() ? null : row.activityName(),
                            state == FailedJob.State.FAILING ? row.due() : null,
                            cause.exception(),
                            row.error(),
                            cause.message(),
                            frames.get(row.stackTraceId()),
                            /* item= */ null);
                })
                .toList();
    }
}
