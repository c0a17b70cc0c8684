package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import java.util.Optional;
import org.flowable.common.engine.api.FlowableException;

/**
 * Thrown when application code has caught the failure of an engine call that had already changed an instance. The cause
 * is that failure. This exception's message never quotes a payload, but the cause's message may.
 */
@Internal
public final class CaughtFailureException extends FlowableException {

    private static final long serialVersionUID = 1L;

    CaughtFailureException(String who, Throwable cause) {
        super(
                "The " + who
                        + " caught the failure of a half-done call to Flowable, so all was rolled back. Fix that failure, or if it is expected, avoid the call",
                cause);
        setLogged(false); // recorded on the message's row, and logged from there
    }

    /** Returns the sentence that names the code which has caught this failure, if any has. */
    public static Optional<String> sentenceOf(Throwable failure) {
        return Causes.chain(failure).stream()
                .filter(CaughtFailureException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst();
    }
}
