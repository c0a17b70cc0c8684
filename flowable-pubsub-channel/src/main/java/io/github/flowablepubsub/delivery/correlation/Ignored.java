package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Reason;

/** The misfits that the app has accepted. */
@Internal
public interface Ignored {
    boolean contains(Reason misfit, String definitionKey, String element);
}
