package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Reason;

/** The findings of the model check that the application ignores. */
@Internal
public interface Ignored {
    boolean contains(Reason finding, String definitionKey, String element);
}
