package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.reading.FixTarget;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Separates failures caused by a message's content from those of the JVM, the class path or the infrastructure. */
final class ReadFailures {

    private static final Logger log = LoggerFactory.getLogger(MessageReader.class);

    private static final int MAX_CAUSES_SHOWN = 5;
    private static final int MAX_TEXT = 900;

    private ReadFailures() {}

    /**
     * Runs a part of reading a message, and returns empty if it throws. The exception can be dropped: either the
     * message is already known to be unreadable, or the same part runs again later and reports the failure.
     */
    static <T> Optional<T> ifReadable(Supplier<@Nullable T> step) {
        try {
            return Optional.ofNullable(step.get());
        } catch (RuntimeException | StackOverflowError e) {
            return Optional.empty();
        }
    }

    /**
     * Converts a failure into an {@code Unreadable} result. Throws instead if the JVM, the class path, the database or
     * the schema service caused the failure.
     */
    static ReadResult.Unreadable unreadable(Throwable failure, FixTarget target) {
        List<Throwable> causes = Causes.chain(failure);
        String summary = "Reading failed with " + failure.getClass().getSimpleName()
                + "; check the message against the channel's beans";
        for (Throwable cause : causes) {
            if (cause instanceof OutOfMemoryError || cause instanceof LinkageError) {
                throw (Error) cause;
            } else if (cause instanceof SchemaUnavailableException unavailable) {
                throw unavailable;
            } else if (cause instanceof UnreadableException unreadable) {
                summary = unreadable.causeAndFix(target);
            }
        }
        // Rule out an unreadable body first: a truncated body throws the same exceptions as a broken connection.
        boolean unexplained = causes.stream().noneMatch(UnreadableException.class::isInstance);
        if (failure instanceof RuntimeException e && unexplained && DatabaseFailures.isDatabasesFault(e)) {
            // A bean's database query may succeed later, so retry the message as if a process step had failed.
            throw Causes.include(e, DefinitionsUnavailableException.class)
                    ? e
                    : new HookFailedException("channel bean", e);
        }
        String details = causes.stream()
                .filter(cause -> !(cause instanceof UnreadableException))
                .limit(MAX_CAUSES_SHOWN)
                .map(cause -> cause.getClass().getSimpleName() + ": " + cause.getMessage())
                .collect(Collectors.joining(Causes.CAUSED_BY));
        ErrorText error = new ErrorText(
                Texts.storable(summary, details.isEmpty() ? 2 * MAX_TEXT : MAX_TEXT),
                details.isEmpty() ? ErrorText.NO_DETAILS : Texts.storable(details, MAX_TEXT));
        log.debug("Failure while a message was read", failure);
        // The frames of the plugin's own parsers would only distract from a summary that names the cause and the fix.
        return new ReadResult.Unreadable(unexplained ? error.withFramesOf(failure) : error);
    }
}
