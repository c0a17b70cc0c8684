package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;

/** A message can't be read. The text names cause and fix and quotes no values, so it may be logged; its cause may not. */
@Internal
public final class UnreadableException extends RuntimeException {
    public UnreadableException(String causeAndFix) {
        super(causeAndFix);
    }

    public UnreadableException(String causeAndFix, Throwable cause) {
        super(causeAndFix, cause);
    }
}
