package io.github.flowablepubsub.instances;

import com.google.common.base.Strings;
import io.github.flowablepubsub.support.StackFrames;
import io.github.flowablepubsub.support.StackFrames.Thrown;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the frames of a job's printed stack trace, so that {@link StackFrames} can select from them. An exception's
 * message can imitate frames, so the result may quote a payload.
 */
final class PrintedFrames {

    /** Matches the class, method and source of a frame, after its optional class loader and module. */
    private static final Pattern FRAME = Pattern.compile("at (?:[^/(]*/){0,2}([^(]+)\\.([^.(]+)\\((.*)\\)");

    /** Matches the number of last frames that an exception shares with the enclosing one. */
    private static final Pattern SHARED = Pattern.compile("\\.\\.\\. (\\d{1,9}) more");

    private static final Pattern HEADER = Pattern.compile("(\t*+(?:Caused by|Suppressed)): ([^:]*)");

    /** Bounds the memory for imitated causes, each of which can repeat all frames. */
    private static final int MAX_EXCEPTIONS = 100;

    /** The causes, innermost first. Each is followed by the exceptions that it has suppressed. */
    private final List<Thrown> exceptions = new ArrayList<>();

    private int nextSuppressed = 1;
    private List<StackTraceElement> frames = new ArrayList<>();
    private List<StackTraceElement> enclosing = List.of();
    private boolean afterFrame;
    private String previous = "";

    private PrintedFrames(String outermost) {
        exceptions.add(new Thrown(outermost, frames));
    }

    /** Returns the selected frames, one per line; null if the text has none. */
    static @Nullable String select(String stackTrace) {
        PrintedFrames trace = new PrintedFrames(stackTrace.split("[:\r\n]", 2)[0]);
        stackTrace
                .lines()
                .takeWhile(line -> trace.exceptions.size() <= MAX_EXCEPTIONS)
                .forEach(trace::read);
        return Strings.emptyToNull(StackFrames.unindented(StackFrames.of(trace.exceptions)));
    }

    private void read(String line) {
        Matcher header = HEADER.matcher(line);
        // As in RootCause, the same words within a message are no header.
        boolean mayBeHeader = line.startsWith("\t")
                ? afterFrame
                : RootCause.FRAME.matcher(previous).lookingAt();
        previous = line;
        if (mayBeHeader && header.lookingAt()) {
            begin(header.group(1), header.group(2));
            afterFrame = line.startsWith("\t");
        } else {
            afterFrame = line.startsWith("\t") && addFrames(line.strip());
        }
    }

    private void begin(String caption, String type) {
        enclosing = exceptions.get(0).frames();
        frames = new ArrayList<>();
        switch (caption) {
            case "Caused by" -> {
                exceptions.add(0, new Thrown(type, frames));
                nextSuppressed = 1;
            }
            case "\tSuppressed" -> exceptions.add(nextSuppressed++, new Thrown(type, frames));
            default -> enclosing = List.of(); // nested in a suppressed exception, so its frames are dropped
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
