package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.common.engine.impl.el.VariableContainerWrapper;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/** Finds the beans of the app that a channel file names, such as <code>${myBean}</code>. */
@Internal
public record DelegateExpressions(EventRegistryEngineConfiguration registry) {

    /**
     * Resolves an expression to a bean of the given type.
     *
     * @throws FlowableIllegalArgumentException naming channel and expression, if the bean is of another type
     */
    public <T> T find(String channelKey, String expression, Class<T> type) {
        Object bean = registry.getExpressionManager()
                .createExpression(expression)
                .getValue(new VariableContainerWrapper(Map.of()));
        if (!type.isInstance(bean)) {
            throw new FlowableIllegalArgumentException("Channel " + channelKey + " names " + expression + ", which is "
                    + (bean == null ? "null" : "a " + bean.getClass().getName()) + " and no " + type.getName());
        }
        return type.cast(bean);
    }

    /**
     * Resolves an option that is first needed in a delivery, where the text of other exceptions is not logged.
     *
     * @throws UnknownBeanException if there is no bean of the given type
     */
    public <T> T findForDelivery(String channelKey, String option, String expression, Class<T> type) {
        try {
            return find(channelKey, expression, type);
        } catch (RuntimeException e) {
            throw new UnknownBeanException(option, expression, type, e);
        }
    }
}
