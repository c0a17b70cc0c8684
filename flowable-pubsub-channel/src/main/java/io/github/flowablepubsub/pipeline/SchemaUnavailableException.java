package io.github.flowablepubsub.pipeline;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/**
 * Signals that a message can't be read yet, because its schema revision has not been fetched. It says nothing about the
 * message, so the caller retries. Its text quotes no values.
 */
@Internal
public final class SchemaUnavailableException extends FlowableException {
    private static final long serialVersionUID = 1L;

    SchemaUnavailableException(String text) {
        super(text);
        setLogged(false);
    }
}
