package io.github.flowablepubsub.instances;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.support.Texts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private static final String CAUSED_BY = "Caused by: ";
    private static final Pattern HEADER = Pattern.compile("([\\w.$]+)(?:: (.*))?", Pattern.DOTALL);
    private static final int MAX_MESSAGE = 1000;
    private static final int TRACES_PER_QUERY = 200;

    /** Reads the causes of stack traces, by their ids. */
    static Map<String, RootCause> read(ProgressMapper mapper, Collection<String> stackTraces) {
        Map<String, RootCause> causes = new HashMap<>();
        for (List<String> ids : Iterables.partition(stackTraces, TRACES_PER_QUERY)) {
            for (ProgressMapper.StackTrace trace : mapper.stackTraces(ids)) {
                if (trace.bytes() != null) {
                    causes.put(trace.id(), parse(new String(trace.bytes(), StandardCharsets.UTF_8)));
                }
            }
        }
        return causes;
    }

    static RootCause parse(String stackTrace) {
        RootCause cause = new RootCause(null, null);
        for (String header : headers(stackTrace)) {
            Matcher parts = HEADER.matcher(header.stripTrailing());
            if (parts.matches()) {
                String message = parts.group(2);
                cause = new RootCause(
                        parts.group(1), message == null ? cause.message() : Texts.storable(message, MAX_MESSAGE));
            }
        }
        return cause;
    }

    /**
     * Returns the text before the frames of each exception, outermost first. A cause follows a frame, so that a line of
     * a message is not taken for one.
     */
    private static List<String> headers(String stackTrace) {
        List<StringBuilder> headers = new ArrayList<>(List.of(new StringBuilder()));
        boolean inFrames = false;
        for (String line : stackTrace.lines().toList()) {
            if (line.startsWith("\tat ") || line.startsWith("\t... ")) {
                inFrames = true;
            } else if (!inFrames) {
                headers.get(headers.size() - 1).append(line).append('\n');
            } else if (line.startsWith(CAUSED_BY)) {
                headers.add(new StringBuilder(line.substring(CAUSED_BY.length())).append('\n'));
                inFrames = false;
            }
        }
        return headers.stream().map(StringBuilder::toString).toList();
    }
}
