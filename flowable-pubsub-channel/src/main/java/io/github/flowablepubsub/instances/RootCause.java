package io.github.flowablepubsub.instances;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.support.Texts;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The root cause of a job's failure, as its stack trace shows it.
 *
 * @param exception class name of the innermost exception; null if the job has no stack trace
 * @param message the innermost message; null if no exception of the chain has one
 */
record RootCause(@Nullable String exception, @Nullable String message) {

    private static final String CAUSED_BY = "\nCaused by: ";

    /**
     * Matches an exception's class name and message. The name must be qualified, because an external worker may store
     * any text as the stack trace.
     */
    private static final Pattern HEADER = Pattern.compile("([\\w$]+\\.[\\w.$]+)(?:: (.*))?", Pattern.DOTALL);

    /**
     * Matches the start of a stack trace line after an exception's message. Allows several tabs, because suppressed
     * exceptions are indented further.
     */
    static final Pattern FRAME = Pattern.compile("\\t+(?:at |\\.\\.\\. |Suppressed: )");

    private static final int MAX_MESSAGE = 1000;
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
        load(mapper, stackTraces, (id, text) -> causes.put(id, parse(text)));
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

    /**
     * Parses the root cause from a stack trace. Reads from the end, to skip the frames of the wrapping exceptions,
     * which are most of the text.
     */
    static RootCause parse(String stackTrace) {
        String exception = null;
        int cause = stackTrace.length();
        while (cause > 0) {
            cause = causeBefore(stackTrace, cause);
            int start = cause < 0 ? 0 : cause + CAUSED_BY.length();
            String header = stackTrace.substring(start, firstFrame(stackTrace, start));
            Matcher parts = HEADER.matcher(header.replace("\r\n", "\n").stripTrailing());
            if (parts.matches()) {
                exception = exception == null ? parts.group(1) : exception;
                if (parts.group(2) != null) {
                    return new RootCause(exception, Texts.storable(parts.group(2), MAX_MESSAGE));
                }
            }
        }
        return new RootCause(exception, null);
    }

    /**
     * Returns the index of the last "Caused by" before {@code end}; -1 if there is none. It must follow a stack frame,
     * so that the same words in an exception's message are not mistaken for a cause.
     */
    private static int causeBefore(String stackTrace, int end) {
        Matcher frame = FRAME.matcher(stackTrace);
        int cause = stackTrace.lastIndexOf(CAUSED_BY, end - 1);
        while (cause >= 0
                && !frame.region(stackTrace.lastIndexOf('\n', cause - 1) + 1, cause)
                        .lookingAt()) {
            cause = stackTrace.lastIndexOf(CAUSED_BY, cause - 1);
        }
        return cause;
    }

    /** Returns the index of the line break before the next frame; the text's length if no frame follows. */
    private static int firstFrame(String stackTrace, int from) {
        Matcher frame = FRAME.matcher(stackTrace);
        for (int i = stackTrace.indexOf('\n', from); i >= 0; i = stackTrace.indexOf('\n', i + 1)) {
            if (frame.region(i + 1, stackTrace.length()).lookingAt()) {
                return i;
            }
        }
        return stackTrace.length();
    }
}
