package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.store.MatchKeys;
import java.util.List;
import java.util.Set;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** The way of one event to its receivers, look-up and delivery taken apart. Used inside an engine command only. */
abstract class Route {

    final Receivers receivers;
    final EventInstance event;

    /** Names of the event's correlation parameters, with and without a value. */
    final Set<String> parameters;

    Route(Receivers receivers, EventInstance event, Set<String> parameters) {
        this.receivers = receivers;
        this.event = event;
        this.parameters = parameters;
    }

    /** Why it can't be looked up at all; null when it can. */
    abstract @Nullable String obstacle();

    /** Everything that could receive it: waiting executions and start events. */
    abstract List<EventSubscription> find();

    /** What becomes of it when {@link #find} has found nobody. */
    abstract Outcome.Undelivered noMatch();

    /** What it waits for until there is a receiver, or until all are active. */
    abstract MatchKeys awaited();

    /** As {@link Receivers#deliver}. */
    abstract boolean deliver(EventSubscription to);
}
