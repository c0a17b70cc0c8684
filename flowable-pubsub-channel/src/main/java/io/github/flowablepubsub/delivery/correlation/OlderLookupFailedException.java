package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/**
 * Thrown when a look-up fails while it is asked about an older message. The transaction must be rolled back: the
 * look-up may have changed something, and Spring or the database may already refuse to commit.
 */
@Internal
public final class OlderLookupFailedException extends FlowableException {

    private static final long serialVersionUID = 1L;

    OlderLookupFailedException(Throwable cause) {
        super("The look-up failed for an older message of the same key", cause);
        setLogged(false); // the older message's own attempt reports the failure
    }
}
