package io.github.flowablepubsub.events;

import java.util.stream.Stream;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;

/**
 * An event as the engine's dispatcher brings it to {@code FlowableEventListener}s: after the commit and outside of any
 * transaction, so not to those that fire on a transaction's lifecycle.
 */
public record FlowablePubSubEvent(InboxEvent event) implements FlowableEvent {

    /** Types to register listeners for, each of one kind of {@link InboxEvent}. */
    public enum Type implements FlowableEventType {
        PUBSUB_MESSAGE_DELIVERED(InboxEvent.Delivered.class),
        PUBSUB_DELIVERY_FAILED(InboxEvent.DeliveryFailed.class),
        PUBSUB_MESSAGE_ALARMED(InboxEvent.Alarmed.class),
        PUBSUB_MESSAGE_PARKED(InboxEvent.Parked.class),
        PUBSUB_MESSAGE_REPAIRED(InboxEvent.Repaired.class),
        PUBSUB_MESSAGE_DISCARDED(InboxEvent.Discarded.class),
        PUBSUB_DOUBLE_SUBSCRIPTION(InboxEvent.DoubleSubscription.class),
        PUBSUB_CONSUMER_FAILED(InboxEvent.ConsumerFailed.class),
        PUBSUB_CONSUMER_RECOVERED(InboxEvent.ConsumerRecovered.class),
        PUBSUB_INSTANCE_OVERDUE(InboxEvent.Overdue.class);

        private final Class<? extends InboxEvent> of;

        Type(Class<? extends InboxEvent> of) {
            this.of = of;
        }
    }

    @Override
    public Type getType() {
        return Stream.of(Type.values())
                .filter(type -> type.of.isInstance(event))
                .findFirst()
                .orElseThrow();
    }
}
