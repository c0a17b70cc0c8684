package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/** Signals a database failure while the plugin queried an event definition. The message is not at fault. */
@Internal
public final class DefinitionsUnavailableException extends FlowableException {

    private static final long serialVersionUID = 1L;

    DefinitionsUnavailableException(RuntimeException cause) {
        super("The event definitions can't be read", cause);
        setLogged(false);
    }
}
