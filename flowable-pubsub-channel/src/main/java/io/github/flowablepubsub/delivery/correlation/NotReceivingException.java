package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/**
 * Thrown when a message can't be delivered to the receiver that an operator chose, for example because the receiver is
 * not waiting or its id is ambiguous. The transaction is rolled back.
 */
@Internal
public final class NotReceivingException extends FlowableException {

    private static final long serialVersionUID = 1L;

    NotReceivingException(String why) {
        super(why);
        setLogged(false);
    }
}
