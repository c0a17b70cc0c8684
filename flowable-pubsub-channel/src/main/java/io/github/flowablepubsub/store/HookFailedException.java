package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import org.flowable.common.engine.api.FlowableException;

/** Thrown when an application hook fails. Its own message never quotes a payload; that of its cause may. */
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
