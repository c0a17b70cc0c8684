package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.guard.CaughtFailures;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;

/** Calls the event registry consumers that the application has registered. */
final class AppConsumers {

    private final EventRegistryEngineConfiguration eventRegistry;

    AppConsumers(EventRegistryEngineConfiguration eventRegistry) {
        this.eventRegistry = eventRegistry;
    }

    boolean isEmpty() {
        return all().isEmpty();
    }

    /**
     * Passes the event to all of the application's event registry consumers. Returns whether any consumer handled the
     * event, which then needs no receiver.
     */
    boolean handle(EventInstance event) {
        boolean handled = false;
        for (EventRegistryEventConsumer consumer : all()) {
            EventRegistryProcessingInfo info = CaughtFailures.call(
                    "event consumer " + Texts.printable(consumer.getConsumerKey()),
                    () -> consumer.eventReceived(new FlowableEventRegistryEvent(event)));
            handled |= info != null && info.eventHandled();
        }
        return handled;
    }

    /**
     * Returns the application's own event registry consumers, without Flowable's BPMN and CMMN consumers, which the
     * plugin replaces. Not cached, because an application may register one at runtime.
     */
    private List<EventRegistryEventConsumer> all() {
        return eventRegistry.getEventRegistryEventConsumers().values().stream()
                .filter(consumer -> !BypassedExtensions.FLOWABLE_CONSUMERS.containsKey(consumer.getConsumerKey()))
                .toList();
    }
}
