package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.flowable.engine.impl.eventregistry.BpmnEventRegistryEventConsumer;
import org.flowable.eventregistry.impl.DefaultInboundEventProcessor;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about customized event registry components that have no effect on Pub/Sub channels, because the plugin
 * correlates messages itself.
 */
@Internal
public final class BypassedExtensions {
    /**
     * The class names of Flowable's own consumers, by consumer key. They are strings because the CMMN engine may be
     * absent.
     */
    static final Map<String, String> FLOWABLE_CONSUMERS = Map.of(
            "bpmnEventConsumer",
            BpmnEventRegistryEventConsumer.class.getName(),
            "cmmnEventConsumer",
            "org.flowable.cmmn.engine.impl.eventregistry.CmmnEventRegistryEventConsumer");

    private static final Logger log = LoggerFactory.getLogger(BypassedExtensions.class);

    private BypassedExtensions() {}

    /** Logs a warning for each bypassed event registry component that the application has replaced. */
    public static void warn(EventRegistryEngineConfiguration registry) {
        FLOWABLE_CONSUMERS.forEach((key, stock) -> warnIfReplaced(
                key,
                registry.getEventRegistryEventConsumers().get(key),
                stock,
                "an EventRegistryEventConsumer with a key of its own"));
        warnIfReplaced(
                "InboundEventProcessor",
                registry.getInboundEventProcessor(),
                DefaultInboundEventProcessor.class.getName(),
                "the channel's event filter, transformer or pipeline");
    }

    private static void warnIfReplaced(String role, @Nullable Object actual, String stockClass, String alternative) {
        if (actual != null && !actual.getClass().getName().equals(stockClass)) {
            log.warn(
                    "Pub/Sub channels bypass the application's {} ({}). Move logic that their messages need to {}",
                    role,
                    actual.getClass().getName(),
                    alternative);
        }
    }
}
