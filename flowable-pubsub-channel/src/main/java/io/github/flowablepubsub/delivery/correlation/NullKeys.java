package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Cmmn;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.Process;
import org.flowable.cmmn.engine.impl.repository.CaseDefinitionUtil;
import org.flowable.cmmn.model.PlanItemDefinition;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once per model element that an instance has subscribed with a null correlation key, so that the messages meant
 * for the instance will not match. Register this listener for {@code ENTITY_CREATED}.
 */
@Internal
public final class NullKeys extends AbstractFlowableEventListener {

    private static final Logger log = LoggerFactory.getLogger(NullKeys.class);

    /**
     * The BPMN or CMMN element that created an event subscription.
     *
     * @param parameters the unevaluated value or expression of each correlation parameter, by name
     */
    private record Element(String definitionKey, String id, Map<String, String> parameters) {}

    private final Predicate<String> comesFromPubSub;
    private final LogLimit<Element> warned = LogLimit.once();

    /** Creates a listener for the event keys that the predicate accepts. */
    public NullKeys(Predicate<String> comesFromPubSub) {
        this.comesFromPubSub = comesFromPubSub;
    }

    /**
     * Returns whether all expressions in an event subscription's correlation key evaluated to null or empty. Flowable
     * stores only the key's hash, so this method compares hashes and evaluates nothing. Needs a command context.
     *
     * @param parameters the unevaluated value or expression of each correlation parameter, by name
     * @param configuration the event subscription's correlation hash; null if it has no correlation parameters
     */
    public static boolean isNullKey(Map<String, String> parameters, @Nullable String configuration) {
        return configuration != null && configuration.equals(hashOfNullKey(parameters));
    }

    /**
     * Returns the hash that a correlation key would have if all its expressions evaluated to null or empty. Returns
     * null if no parameter is an expression.
     */
    public static @Nullable String hashOfNullKey(Map<String, String> parameters) {
        if (parameters.values().stream().noneMatch(Expressions::isExpression)) {
            return null;
        }
        Map<String, Object> values = new HashMap<>();
        parameters.forEach((name, value) -> values.put(name, Expressions.isExpression(value) ? "" : value));
        return CommandContextUtil.getEventRegistry().generateKey(values);
    }

    @Override
    public void onEvent(FlowableEvent event) {
        if (event instanceof FlowableEntityEvent created
                && created.getEntity() instanceof EventSubscription subscription
                && subscription.getConfiguration() != null
                && Receivers.execution(subscription) != null
                && comesFromPubSub.test(subscription.getEventType())) {
            Element element =
                    subscription.getExecutionId() == null ? Cases.element(subscription) : element(subscription);
            if (element != null && isNullKey(element.parameters(), subscription.getConfiguration())) {
                AfterCommit.run(() -> warn(element, subscription));
            }
        }
    }

    private void warn(Element element, EventSubscription subscription) {
        if (warned.allows(element)) {
            log.warn(
                    "Instance {} waits at {} in {} for event {} with a null correlation key, so it never gets its"
                            + " message: {} was null or empty. Set the variable before the instance gets there; a called"
                            + " process needs an in parameter. Further instances at this element are not logged",
                    Receivers.instance(subscription),
                    Texts.printable(element.id()),
                    Texts.printable(element.definitionKey()),
                    Texts.printable(subscription.getEventType()),
                    Texts.printable(String.join(
                            ", ",
                            element.parameters().values().stream()
                                    .filter(Expressions::isExpression)
                                    .toList())));
        }
    }

    private static @Nullable Element element(EventSubscription subscription) {
        String definition = subscription.getProcessDefinitionId();
        if (definition == null || subscription.getActivityId() == null) {
            return null;
        }
        Process process = ProcessDefinitionUtil.getProcess(definition);
        FlowElement element = process.getFlowElement(subscription.getActivityId(), true);
        return element == null
                ? null
                : new Element(
                        process.getId(),
                        element.getId(),
                        Bpmn.extensions(element).correlation());
    }

    @Override
    public boolean isFailOnException() {
        return false;
    }

    /** The CMMN lookups. A separate class, loaded only if a case subscribes, because the CMMN engine is optional. */
    private static final class Cases {

        static @Nullable Element element(EventSubscription subscription) {
            var item = org.flowable.cmmn.engine.impl.util.CommandContextUtil.getPlanItemInstanceEntityManager()
                    .findById(subscription.getSubScopeId());
            if (item == null || item.getPlanItem() == null) {
                return null;
            }
            PlanItemDefinition listener = item.getPlanItem().getPlanItemDefinition();
            return new Element(
                    CaseDefinitionUtil.getCase(item.getCaseDefinitionId()).getId(),
                    listener.getId(),
                    Cmmn.extensions(listener).correlation());
        }
    }
}
