package io.github.flowablepubsub.server.interleavings;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a run has failed.
 *
 * @param headline is equal for runs that fail for the same reason, so it has no ids
 * @param detail the error or advice; may be empty
 */
record Problem(String headline, String detail, @Nullable Throwable cause) {

    Problem(String headline, String detail) {
        this(headline, detail, null);
    }

    /** Describes an exception by its innermost message, because Flowable's wrappers name only ids. */
    static Problem thrown(String headline, Throwable thrown) {
        return new Problem(headline, Throwables.getRootCause(thrown).toString(), thrown);
    }
}
