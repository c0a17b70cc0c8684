package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/**
 * Signals that a message can't be read yet, because its schema revision has not been fetched. The message is not at
 * fault, so the caller retries. The exception's text quotes no values.
 */
@Internal
public final class SchemaUnavailableException extends FlowableException {
    private static final long serialVersionUID = 1L;

    SchemaUnavailableException(String text) {
        super(text);
        setLogged(false);
    }
}
