package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;

/** The findings of the model check that the application ignores. */
@Internal
public interface Ignored {

    /** The codes of the model check whose findings also stop deliveries. */
    enum Code {
        MISSING_CORRELATION,
        UNKNOWN_FIELD,
        LOSING_BRANCH_SETS_VARIABLE,
        START_TAKES_MESSAGES
    }

    boolean contains(Code finding, String definitionKey, String element);
}
