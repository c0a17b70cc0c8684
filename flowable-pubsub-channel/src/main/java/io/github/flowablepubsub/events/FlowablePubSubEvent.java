package io.github.flowablepubsub.events;

import java.util.stream.Stream;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;

/**
 * An {@link InboxEvent} as the engine's dispatcher passes it to {@code FlowableEventListener}s. It is dispatched after
 * the commit and outside any transaction, so listeners that fire on a transaction lifecycle event do not get it.
 *
 * @param event what has happened
 */
public record FlowablePubSubEvent(InboxEvent event) implements FlowableEvent {

    /**
     * The event types for which a {@code FlowableEventListener} can register, one for each kind of {@link InboxEvent}.
     */
    public enum Type implements FlowableEventType {
        /** A message has reached its receivers; see {@link InboxEvent.Delivered}. */
        PUBSUB_MESSAGE_DELIVERED(InboxEvent.Delivered.class),
        /** A delivery has failed and will be retried; see {@link InboxEvent.DeliveryFailed}. */
        PUBSUB_DELIVERY_FAILED(InboxEvent.DeliveryFailed.class),
        /** A message has waited long enough to raise an alert; see {@link InboxEvent.Alarmed}. */
        PUBSUB_MESSAGE_ALARMED(InboxEvent.Alarmed.class),
        /** A message was parked and needs an operator; see {@link InboxEvent.Parked}. */
        PUBSUB_MESSAGE_PARKED(InboxEvent.Parked.class),
        /** An operator has retried a message; see {@link InboxEvent.Repaired}. */
        PUBSUB_MESSAGE_REPAIRED(InboxEvent.Repaired.class),
        /** A message was dropped on purpose; see {@link InboxEvent.Discarded}. */
        PUBSUB_MESSAGE_DISCARDED(InboxEvent.Discarded.class),
        /** Several receivers wait for the same message; see {@link InboxEvent.DoubleSubscription}. */
        PUBSUB_DOUBLE_SUBSCRIPTION(InboxEvent.DoubleSubscription.class),
        /** A channel can't receive messages; see {@link InboxEvent.ConsumerFailed}. */
        PUBSUB_CONSUMER_FAILED(InboxEvent.ConsumerFailed.class),
        /** A channel receives messages again; see {@link InboxEvent.ConsumerRecovered}. */
        PUBSUB_CONSUMER_RECOVERED(InboxEvent.ConsumerRecovered.class),
        /** An instance has waited too long for a message; see {@link InboxEvent.Overdue}. */
        PUBSUB_INSTANCE_OVERDUE(InboxEvent.Overdue.class);

        private final Class<? extends InboxEvent> of;

        Type(Class<? extends InboxEvent> of) {
            this.of = of;
        }
    }

    /** Returns the event type that corresponds to the wrapped {@link InboxEvent}. */
    @Override
    public Type getType() {
        return Stream.of(Type.values())
                .filter(type -> type.of.isInstance(event))
                .findFirst()
                .orElseThrow();
    }
}
