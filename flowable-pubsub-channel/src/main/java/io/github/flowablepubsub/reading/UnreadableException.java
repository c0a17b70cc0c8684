package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a message can't be read. Its text names the cause and the fix and quotes no values, so it may be logged;
 * the wrapped exception may quote the body.
 */
@Internal
public final class UnreadableException extends RuntimeException {

    /** The text for an operator who has typed the message, and so has no publisher to fix. */
    private final String forAuthor;

    public UnreadableException(String causeAndFix) {
        this(target -> causeAndFix);
    }

    public UnreadableException(String causeAndFix, Throwable cause) {
        this(target -> causeAndFix, cause);
    }

    public UnreadableException(Function<FixTarget, String> causeAndFix) {
        this(causeAndFix, null);
    }

    public UnreadableException(Function<FixTarget, String> causeAndFix, @Nullable Throwable cause) {
        super(causeAndFix.apply(FixTarget.PUBLISHER), cause);
        this.forAuthor = causeAndFix.apply(FixTarget.MESSAGE);
    }

    public String causeAndFix(FixTarget target) {
        return target == FixTarget.MESSAGE ? forAuthor : String.valueOf(getMessage());
    }
}
