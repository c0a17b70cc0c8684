package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import org.flowable.common.engine.api.FlowableException;

/** A hook of the application failed. The cause's message may quote a payload; this one's does not. */
@Internal
public final class HookFailedException extends FlowableException {

    private static final long serialVersionUID = 1L;

    HookFailedException(String hook, Throwable cause) {
        super("The application's " + hook + " failed with " + Causes.names(cause), cause);
        setLogged(false);
    }

    /** Whether a hook caused this failure. */
    public static boolean isCauseOf(Throwable failure) {
        return Causes.include(failure, HookFailedException.class);
    }
}
