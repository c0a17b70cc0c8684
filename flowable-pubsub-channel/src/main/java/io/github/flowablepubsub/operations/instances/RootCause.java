package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.store.ProgressMapper;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The root cause of a job's failure, as its stack trace shows it.
 *
 * @param exception class name of the innermost exception; null if the job has no stack trace
 * @param message the innermost message; null if no exception of the chain has one
 */
record RootCause(@Nullable String exception, @Nullable String message) {

    private static final int TRACES_PER_QUERY = 200;

    /**
     * Returns the cause from a job's stack trace. If the cause has no message, the job's error text is used instead.
     */
    static RootCause of(@Nullable RootCause traced, @Nullable String error) {
        if (traced == null) {
            return new RootCause(null, error);
        }
        return traced.message() == null ? new RootCause(traced.exception(), error) : traced;
    }

    /** Loads the stack traces with the given ids, and returns the root cause of each by stack trace id. */
    static Map<String, RootCause> read(ProgressMapper mapper, Collection<String> stackTraces) {
        Map<String, RootCause> causes = new HashMap<>();
        load(mapper, stackTraces, (id, text) -> causes.put(id, new PrintedTrace(text).rootCause()));
        return causes;
    }

    /** Passes the id and the text of each stack trace to the reader, without holding all texts at once. */
    static void load(ProgressMapper mapper, Collection<String> stackTraces, BiConsumer<String, String> reader) {
        for (List<String> ids : Iterables.partition(stackTraces, TRACES_PER_QUERY)) {
            for (ProgressMapper.StackTrace trace : mapper.stackTraces(ids)) {
                if (trace.bytes() != null) {
                    reader.accept(trace.id(), new String(trace.bytes(), StandardCharsets.UTF_8));
                }
            }
        }
    }
}
