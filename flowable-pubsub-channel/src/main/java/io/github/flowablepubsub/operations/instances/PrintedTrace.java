package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.support.StackFrames;
import io.github.flowablepubsub.support.StackFrames.Thrown;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a job's printed stack trace. An exception's message can imitate frames and causes, so the results may quote a
 * payload.
 */
final class PrintedTrace {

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
    private static final Pattern AFTER_MESSAGE = Pattern.compile("\\t+(?:at |\\.\\.\\. |Suppressed: )");

    /** Matches the class, method and source of a frame, after its optional class loader and module. */
    private static final Pattern FRAME = Pattern.compile("at (?:[^/(]*/){0,2}([^(]+)\\.([^.(]+)\\((.*)\\)");

    /** Matches the number of last frames that an exception shares with the enclosing one. */
    private static final Pattern SHARED = Pattern.compile("\\.\\.\\. (\\d{1,9}) more");

    /** Matches the caption and class name of a suppressed exception, or of an exception that is nested in one. */
    private static final Pattern NESTED = Pattern.compile("(\t++(?:Caused by|Suppressed)): ([^:]*)");

    private static final int MAX_MESSAGE = 1000;

    /** Bounds the memory for imitated causes, each of which can repeat all frames. */
    private static final int MAX_EXCEPTIONS = 100;

    private final String text;

    /** Where one exception of the cause chain is printed, with the exceptions that it has suppressed. */
    private record Section(int start, int end) {}

    PrintedTrace(String text) {
        this.text = text;
    }

    /** Returns the root cause. Reads from the end, to skip the wrapping exceptions' frames, which are most of the text. */
    RootCause rootCause() {
        String exception = null;
        for (Section section = endingAt(text.length()); section != null; section = wrapperOf(section)) {
            String header = text.substring(section.start(), endOfMessage(section));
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

    /** Returns the frames that {@link StackFrames} selects, one per line; null if the text has none. */
    @Nullable
    String selectedFrames() {
        List<Section> innermostFirst = new ArrayList<>();
        for (Section section = endingAt(text.length()); section != null; section = wrapperOf(section)) {
            innermostFirst.add(section);
        }
        FrameReader reader = new FrameReader();
        Lists.reverse(innermostFirst).stream()
                .takeWhile(section -> reader.hasRoom())
                .forEach(section -> reader.readCause(text.substring(section.start(), section.end())));
        return Strings.emptyToNull(StackFrames.unindented(StackFrames.of(reader.exceptions)));
    }

    private @Nullable Section wrapperOf(Section cause) {
        return cause.start() == 0 ? null : endingAt(cause.start() - CAUSED_BY.length());
    }

    /**
     * Returns the section that starts after the last "Caused by" before {@code end}, or else at the start of the text.
     * Those words must follow a stack frame, so that the same words in a message are not mistaken for a cause.
     */
    private Section endingAt(int end) {
        Matcher frame = AFTER_MESSAGE.matcher(text);
        int cause = text.lastIndexOf(CAUSED_BY, end - 1);
        while (cause >= 0
                && !frame.region(text.lastIndexOf('\n', cause - 1) + 1, cause).lookingAt()) {
            cause = text.lastIndexOf(CAUSED_BY, cause - 1);
        }
        return new Section(cause < 0 ? 0 : cause + CAUSED_BY.length(), end);
    }

    /** Returns the index of the line break before the section's first frame; the text's length if no frame follows. */
    private int endOfMessage(Section section) {
        Matcher frame = AFTER_MESSAGE.matcher(text);
        for (int i = text.indexOf('\n', section.start()); i >= 0; i = text.indexOf('\n', i + 1)) {
            if (frame.region(i + 1, text.length()).lookingAt()) {
                return i;
            }
        }
        return text.length();
    }

    /** Collects the frames of the sections, outermost first, because a cause refers to its wrapper's frames. */
    private static final class FrameReader {

        /** The causes, innermost first. Each is followed by the exceptions that it has suppressed. */
        private final List<Thrown> exceptions = new ArrayList<>();

        private int nextSuppressed;
        private List<StackTraceElement> frames = new ArrayList<>();
        private List<StackTraceElement> enclosing = List.of();
        private boolean afterFrame;

        boolean hasRoom() {
            return exceptions.size() <= MAX_EXCEPTIONS;
        }

        void readCause(String section) {
            begin();
            exceptions.add(0, new Thrown(section.split("[:\r\n]", 2)[0], frames));
            nextSuppressed = 1;
            afterFrame = false;
            section.lines().takeWhile(line -> hasRoom()).forEach(this::read);
        }

        private void begin() {
            enclosing = exceptions.isEmpty() ? List.of() : exceptions.get(0).frames();
            frames = new ArrayList<>();
        }

        private void read(String line) {
            Matcher nested = NESTED.matcher(line);
            if (afterFrame && nested.lookingAt()) {
                begin();
                if (nested.group(1).equals("\tSuppressed")) {
                    exceptions.add(nextSuppressed++, new Thrown(nested.group(2), frames));
                } else {
                    enclosing = List.of(); // nested in a suppressed exception, so its frames are dropped
                }
            } else {
                afterFrame = line.startsWith("\t") && addFrames(line.strip());
            }
        }

        private boolean addFrames(String line) {
            Matcher frame = FRAME.matcher(line);
            Matcher shared = SHARED.matcher(line);
            if (frame.matches()) {
                // The source keeps its line number as text, and is printed as it was.
                frames.add(new StackTraceElement(frame.group(1), frame.group(2), frame.group(3), -1));
            } else if (shared.matches()) {
                int first = Math.max(0, enclosing.size() - Integer.parseInt(shared.group(1)));
                frames.addAll(enclosing.subList(first, enclosing.size()));
                enclosing = List.of();
            } else {
                return false;
            }
            return true;
        }
    }
}
