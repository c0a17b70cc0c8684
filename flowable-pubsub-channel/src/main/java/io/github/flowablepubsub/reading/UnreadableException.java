package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;

/**
 * Signals that a message can't be read. Its text names the cause and the fix and quotes no values, so it may be logged;
 * the wrapped exception may quote the body.
 */
@Internal
public final class UnreadableException extends RuntimeException {
    public UnreadableException(String causeAndFix) {
        super(causeAndFix);
    }

    public UnreadableException(String causeAndFix, Throwable cause) {
        super(causeAndFix, cause);
    }
}
