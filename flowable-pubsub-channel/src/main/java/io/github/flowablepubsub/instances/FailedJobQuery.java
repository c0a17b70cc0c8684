package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the failed jobs of some instances, within a transaction. */
final class FailedJobQuery {

    /** Matches the class name in each line of a stack trace that begins an exception. */
    private static final Pattern EXCEPTION =
            Pattern.compile("(?:\\A|^Caused by: )([\\w.$]+)(?::|$)", Pattern.MULTILINE);

    private final ProgressMapper mapper;

    FailedJobQuery(InboxSession session) {
        this.mapper = session.progress();
    }

    /** Returns dead-lettered jobs first. A null {@code job} does not restrict the result. */
    List<FailedJob> find(Collection<String> instances, @Nullable String job, int limit) {
        List<ProgressMapper.FailedJobRow> rows = mapper.failedJobs(instances, WaitQuery.hasCases(), job, limit);
        Map<String, String> causes = rootCauses(rows.stream()
                .map(ProgressMapper.FailedJobRow::stackTraceId)
                .filter(Objects::nonNull)
                .toList());
        return rows.stream()
                .map(row -> {
                    FailedJob.State state = FailedJob.State.valueOf(row.state());
                    return new FailedJob(
                            row.id(),
                            state,
                            row.instance(),
                            row.activity(),
                            row.activityName() == null || row.activityName().isBlank() ? null : row.activityName(),
                            state == FailedJob.State.FAILING ? row.due() : null,
                            causes.get(row.stackTraceId()),
                            row.error());
                })
                .toList();
    }

    /** Returns the class name of each stack trace's root cause, by the id of the stack trace. */
    private Map<String, String> rootCauses(List<String> ids) {
        Map<String, String> causes = new HashMap<>();
        if (ids.isEmpty()) {
            return causes;
        }
        for (ProgressMapper.StackTrace trace : mapper.stackTraces(ids)) {
            if (trace.bytes() != null) {
                EXCEPTION
                        .matcher(new String(trace.bytes(), StandardCharsets.UTF_8))
                        .results()
                        .forEach(cause -> causes.put(trace.id(), cause.group(1)));
            }
        }
        return causes;
    }
}
