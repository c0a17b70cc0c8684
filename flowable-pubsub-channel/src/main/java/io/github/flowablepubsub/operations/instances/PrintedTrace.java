package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.support.StackFrames;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a job's printed stack trace. A message can imitate frames and causes, so the results may quote a payload. */
final class PrintedTrace {

    private static final String CAUSED_BY = "\nCaused by: ";

    /** The class name must be qualified, because an external worker may store any text as the stack trace. */
    private static final Pattern HEADER = Pattern.compile("([\\w$]+\\.[\\w.$]+)(?:: (.*))?", Pattern.DOTALL);

    /** Matches the start of a line after an exception's message. Suppressed exceptions are indented further. */
    private static final Pattern AFTER_MESSAGE = Pattern.compile("\\n\\t++(?:at |\\.\\.\\. |Suppressed: )");

    /** Matches a frame, after its optional class loader and module. */
    private static final Pattern FRAME = Pattern.compile("\\n(\\t++)at (?:[^/(\\n]*+/){0,2}([^(\\n]++\\(.*\\))");

    /** Matches the number of last frames that an exception shares with its wrapper. */
    private static final Pattern SHARED = Pattern.compile("\\n\\t\\.\\.\\. (\\d{1,9}) more");

    private static final int MAX_MESSAGE = 1000;

    /** Bounds the memory for imitated causes, each of which can repeat all frames. */
    private static final int MAX_CAUSES = 100;

    /** The text of each exception of the cause chain, outermost first. */
    private final List<String> chain = new ArrayList<>();

    PrintedTrace(String text) {
        int start = 0;
        for (int at = text.indexOf(CAUSED_BY); at >= 0; at = text.indexOf(CAUSED_BY, at + 1)) {
            // A cause follows a frame. Elsewhere, the words are part of a message.
            int line = Math.max(0, text.lastIndexOf('\n', at - 1));
            if (AFTER_MESSAGE.matcher(text).region(line, at).lookingAt()) {
                chain.add(text.substring(start, at));
                start = at + CAUSED_BY.length();
            }
        }
        chain.add(text.substring(start));
    }

    RootCause rootCause() {
        String exception = null;
        for (String link : Lists.reverse(chain)) {
            Matcher parts = HEADER.matcher(
                    AFTER_MESSAGE.split(link, 2)[0].replace("\r\n", "\n").stripTrailing());
            if (parts.matches()) {
                exception = exception == null ? parts.group(1) : exception;
                if (parts.group(2) != null) {
                    return new RootCause(exception, Texts.storable(parts.group(2), MAX_MESSAGE));
                }
            }
        }
        return new RootCause(exception, null);
    }

    /** Returns the frames that {@link StackFrames} selects, one per line; null if there are none. */
    @Nullable
    String selectedFrames() {
        Deque<List<String>> innermostFirst = new ArrayDeque<>();
        List<String> wrapper = List.of();
        for (String link : Iterables.limit(chain, MAX_CAUSES)) {
            List<String> all = new ArrayList<>(frames(link, "\t"));
            Matcher shared = SHARED.matcher(link);
            if (shared.find()) {
                int first = Math.max(0, wrapper.size() - Integer.parseInt(shared.group(1)));
                all.addAll(wrapper.subList(first, wrapper.size()));
            }
            innermostFirst.push(frames(link, "\t\t")); // of its suppressed exceptions
            innermostFirst.push(all);
            wrapper = all;
        }
        String frames = StackFrames.of(innermostFirst.element(), innermostFirst.stream(), StackFrames.MAX_LENGTH);
        return Strings.emptyToNull(StackFrames.unindented(frames));
    }

    private static List<String> frames(String link, String indent) {
        return FRAME.matcher(link)
                .results()
                .filter(at -> at.group(1).equals(indent))
                .map(at -> at.group(2))
                .toList();
    }
}
