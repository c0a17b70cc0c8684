package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.store.MatchKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** Finds and triggers the receivers of one event, in separate steps. Use it only inside an engine command. */
abstract class Route {

    final Receivers receivers;
    final EventInstance event;

    /** The names of all correlation parameters of the event, including those for which the message has no value. */
    final Set<String> parameters;

    /** The definition of the event when the search began; null if it is not deployed. */
    final @Nullable EventModel model;

    Route(Receivers receivers, EventInstance event, Set<String> parameters, @Nullable EventModel model) {
        this.receivers = receivers;
        this.event = event;
        this.parameters = parameters;
        this.model = model;
    }

    /** Returns the values of the fields that the message has, by name, in a new map. A field may be null. */
    Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new HashMap<>();
        event.getPayloadInstances().forEach(field -> fields.put(field.getDefinitionName(), field.getValue()));
        return fields;
    }

    /** Returns why the event can't be correlated at all; null if it can. */
    abstract @Nullable String validationError();

    /** Finds all event subscriptions that could receive the event, including start events. */
    abstract List<EventSubscription> find();

    /** Like {@link #find}, but loads no model, and so may include event subscriptions that a model rules out. */
    List<EventSubscription> candidates() {
        return find();
    }

    /** Returns the outcome for the event when {@link #find} has found no event subscription. */
    abstract Outcome.Undelivered noMatch();

    /**
     * Returns the lookup keys to store with a waiting message, by which a new or activated receiver finds and wakes the
     * message.
     */
    abstract MatchKeys awaited();

    /** Triggers one receiver or starts an instance. Returns false for a unique start whose instance already exists. */
    abstract boolean deliver(EventSubscription to);
}
