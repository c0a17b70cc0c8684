package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/** Thrown when a look-up breaks its contract. The text names the mistake and its fix, and never quotes the body. */
@Internal
public final class LookupMistakeException extends FlowableException {

    private static final long serialVersionUID = 1L;

    public LookupMistakeException(String message) {
        super(message);
        setLogged(false); // recorded on the message's row, and logged from there
    }
}
