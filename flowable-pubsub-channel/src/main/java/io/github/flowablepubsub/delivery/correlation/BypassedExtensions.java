package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Setting;
import io.github.flowablepubsub.support.version.FlowableFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.eventregistry.BpmnEventRegistryEventConsumer;
import org.flowable.eventregistry.impl.DefaultEventRegistry;
import org.flowable.eventregistry.impl.DefaultInboundEventProcessor;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the parts of the event registry that the application has replaced. The plugin correlates messages itself, and
 * never calls them. They may hold a check that every message must pass, so the node takes and delivers nothing until the
 * application confirms that. Thread safe.
 */
@Internal
public final class BypassedExtensions {

    private static final String BPMN = "bpmnEventConsumer";

    /**
     * The class names of Flowable's own consumers, by consumer key. They are strings because the CMMN engine may be
     * absent.
     */
    static final Map<String, String> FLOWABLE_CONSUMERS = Map.of(
            BPMN,
            BpmnEventRegistryEventConsumer.class.getName(),
            "cmmnEventConsumer",
            "org.flowable.cmmn.engine.impl.eventregistry.CmmnEventRegistryEventConsumer");

    private static final Logger log = LoggerFactory.getLogger(BypassedExtensions.class);

    private final ProcessEngineConfigurationImpl engine;
    private final EventRegistryEngineConfiguration registry;
    private final Predicate<String> confirmed;
    private final LogLimit<String> warnings = LogLimit.once();

    /**
     * Creates the check, which looks at the registry anew each time: an application may replace a part at run time.
     *
     * @param confirmed whether the application ignores the finding about a part, such as {@code bpmnEventConsumer}
     */
    public BypassedExtensions(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            Predicate<String> confirmed) {
        this.engine = engine;
        this.registry = registry;
        this.confirmed = confirmed;
    }

    /** Returns why this node must not take messages, with the fix; null if it may. Never blocks. */
    public @Nullable String refusal() {
        List<String> reasons = new ArrayList<>();
        FLOWABLE_CONSUMERS.forEach((key, stock) ->
                check(key, consumer(key), stock, "an EventRegistryEventConsumer with a key of its own", reasons));
        check(
                "InboundEventProcessor",
                registry.getEventRegistry() instanceof DefaultEventRegistry own
                        ? FlowableFields.inboundEventProcessor(own)
                        : registry.getInboundEventProcessor(),
                DefaultInboundEventProcessor.class.getName(),
                "the channel's event filter, transformer or pipeline",
                reasons);
        return reasons.isEmpty() ? null : String.join(". ", reasons);
    }

    /** Returns whether stored messages must wait too. Logs why, because the node may have no consumer that does. */
    public boolean stopsDeliveries() {
        String refusal = refusal();
        if (refusal != null && warnings.allows(refusal)) {
            log.error("This node delivers no Pub/Sub messages: {}", refusal);
        }
        return refusal != null;
    }

    /** If the engine's own consumer is replaced by one with another key, the registry has none under the usual key. */
    private @Nullable Object consumer(String key) {
        Object registered = registry.getEventRegistryEventConsumers().get(key);
        return registered == null && key.equals(BPMN) ? engine.getEventRegistryEventConsumer() : registered;
    }

    private void check(String part, @Nullable Object actual, String stock, String alternative, List<String> reasons) {
        if (actual != null && !actual.getClass().getName().equals(stock) && !confirmed.test(part)) {
            reasons.add("Pub/Sub channels would bypass the application's " + part + " ("
                    + actual.getClass().getName() + "). Move logic that their messages need to " + alternative
                    + ". Then add INEFFECTIVE_SETTING:" + part + " to " + Setting.MODEL_CHECK_IGNORE);
        }
    }
}
