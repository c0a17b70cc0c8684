package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Texts;
import org.flowable.common.engine.api.FlowableException;

/** Thrown when an option of a channel names no suitable bean. The text names the option, and never quotes a body. */
@Internal
public final class UnknownBeanException extends FlowableException {

    private static final long serialVersionUID = 1L;

    UnknownBeanException(String option, String expression, Class<?> type, RuntimeException cause) {
        super(
                "The channel's " + option + " is " + Texts.printable(expression) + ", which gives no bean of type "
                        + type.getName() + ". Correct the expression, or define the bean",
                cause);
        setLogged(false); // recorded on the message's row, and logged from there
    }
}
