package io.github.flowablepubsub.support;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Shortens a stack trace to the top frames of its root cause, and the application's code that led there. A
 * {@code Throwable}'s frames never quote a payload, so every operator may read them.
 */
@Internal
public final class StackFrames {

    public static final int MAX_LENGTH = 1000;

    private static final int MAX_FRAME = 250;

    /** The classes that call the application's code: Flowable's and the plugin's. */
    private static final Pattern ENGINE =
            Pattern.compile("io\\.github\\.flowablepubsub\\.|org\\.flowable\\.(.*\\.)?(impl|spring)\\.");

    /** The libraries that the engine calls, or that stand between it and the application, as proxies do. */
    private static final Pattern LIBRARY = Pattern.compile("(java|javax|jakarta|jdk|sun|com\\.sun|kotlin|groovy"
            + "|org\\.(springframework|aspectj|apache|codehaus|hibernate|postgresql|mariadb|h2)|io\\.micrometer"
            + "|com\\.(mysql|zaxxer|fasterxml|google\\.common)|tools\\.jackson)\\.|.*\\$\\$.*CGLIB\\$\\$");

    private StackFrames() {}

    /** Returns the frames for the end of a log line. */
    public static String of(Throwable failure) {
        return of(failure, MAX_LENGTH);
    }

    /**
     * Returns the frames in Java's usual form. Each line begins with a line break and a tab, and a line such as
     * {@code ... 12 more} stands for omitted frames. Returns an empty text if no frame fits, or there is none.
     */
    public static String of(Throwable failure, int maxLength) {
        try {
            Stream<List<String>> innermostFirst = Lists.reverse(Causes.chain(failure)).stream()
                    .flatMap(link -> Stream.concat(Stream.of(link), Stream.of(link.getSuppressed())))
                    .map(StackFrames::framesOf);
            return of(framesOf(Causes.root(failure)), innermostFirst, maxLength);
        } catch (RuntimeException e) {
            return ""; // an exception may override getStackTrace, as a mock does, and must still be recorded
        }
    }

    /**
     * Selects from frames such as {@code a.B.c(B.java:1)}.
     *
     * @param innermostFirst the frames of the root cause and its wrappers, each followed by those of suppressed exceptions
     */
    public static String of(List<String> root, Stream<List<String>> innermostFirst, int maxLength) {
        List<String> frames = new ArrayList<>(root);
        if (root.stream().noneMatch(StackFrames::isEngine)) {
            // The root cause comes from another thread or has no frames, so the application's line is in the exception
            // of the thread that waited. Reactor attaches that one as a suppressed exception.
            innermostFirst
                    .filter(waiting -> waiting.stream().anyMatch(StackFrames::isEngine))
                    .findFirst()
                    // The engine's frames alone would mislead.
                    .filter(waiting -> !root.isEmpty() || waiting.stream().anyMatch(StackFrames::isUnknown))
                    .ifPresent(frames::addAll);
        }
        return print(frames, maxLength);
    }

    private static String print(List<String> innermostFirst, int maxLength) {
        // Scripts and remote exceptions may name their frames freely.
        List<String> frames = innermostFirst.stream()
                .map(frame -> Texts.storable(Texts.printable(frame).replace('‖', '|'), MAX_FRAME))
                .toList();
        SortedSet<Integer> kept = new TreeSet<>();
        String text = "";
        for (int index : mostUsefulFirst(frames)) {
            kept.add(index);
            StringBuilder longer = new StringBuilder();
            int next = 0;
            for (int shown : kept) {
                longer.append(omitted(shown - next)).append("\n\tat ").append(frames.get(shown));
                next = shown + 1;
            }
            if (longer.append(omitted(frames.size() - next)).length() > maxLength) {
                break;
            }
            text = longer.toString();
        }
        return text;
    }

    /** Returns frames as the console shows them: without the tabs and the first line break. */
    public static String unindented(String frames) {
        return frames.replace("\n\t", "\n").strip();
    }

    /**
     * Ranks the frames. The application's package is unknown, so it is inferred from the frame that the engine has
     * called. In case that frame belongs to an unlisted library, the top frame of each other vendor is kept too.
     */
    private static List<Integer> mostUsefulFirst(List<String> frames) {
        List<Integer> unknown = new ArrayList<>();
        for (int i = 0; i < frames.size() && (unknown.isEmpty() || !isEngine(frames.get(i))); i++) {
            if (isUnknown(frames.get(i))) {
                unknown.add(i);
            }
        }
        if (unknown.isEmpty()) {
            return IntStream.range(0, frames.size()).boxed().toList();
        }
        int entry = unknown.get(unknown.size() - 1);
        List<Integer> own = new ArrayList<>(unknown);
        own.removeIf(index -> !vendor(frames.get(index)).equals(vendor(frames.get(entry))));
        List<Integer> ranked = new ArrayList<>(List.of(own.get(0), 0, entry));
        Set<String> vendors = new HashSet<>();
        unknown.stream().filter(index -> vendors.add(vendor(frames.get(index)))).forEach(ranked::add);
        ranked.addAll(own);
        IntStream.range(0, entry).forEach(ranked::add); // the engine's frames below are the same for every failure
        return List.copyOf(ranked);
    }

    /** Returns the first two parts of a frame's class name, such as {@code com.shop}. */
    private static String vendor(String frame) {
        return frame.substring(0, frame.indexOf('.', frame.indexOf('.') + 1) + 1);
    }

    /** Leaves out each frame's class loader and module. */
    private static List<String> framesOf(Throwable failure) {
        return Stream.of(failure.getStackTrace())
                .map(at -> new StackTraceElement(
                        at.getClassName(), at.getMethodName(), at.getFileName(), at.getLineNumber()))
                .map(StackTraceElement::toString)
                .toList();
    }

    private static String omitted(int frames) {
        return frames == 0 ? "" : "\n\t... " + frames + " more";
    }

    private static boolean isUnknown(String frame) {
        return !isEngine(frame) && !LIBRARY.matcher(frame).lookingAt();
    }

    private static boolean isEngine(String frame) {
        return ENGINE.matcher(frame).lookingAt();
    }
}
