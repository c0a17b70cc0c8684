package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** Finds the receivers of a message by the policy of its channel, or the reason why it has none. */
record ReceiverSearch(
        Receivers receivers, EventDefinitions definitions, AppConsumers appConsumers, TriggerChecks checks) {

    /** Finds the receivers that a parsed message would have if it arrived now. Takes no lock. */
    Found peek(RegisteredChannel channel, ReadResult reading, @Nullable EnteredFor wait) {
        return find(channel, reading, null, wait, null);
    }

    /** Finds the receivers of a stored message. A delivery passes its locks, within {@link #underLocks}. */
    Found find(PendingMessage message, ReadResult reading, @Nullable InstanceLocks locks) {
        return find(message.parsed().channel(), reading, message.waitingSince(), message.enteredFor(), locks);
    }

    /** Runs a search for event subscriptions, and locks their instances, as {@link InstanceLocks#search} does. */
    static <T> T underLocks(InstanceLocks locks, Supplier<T> search, Function<T, List<EventSubscription>> receivers) {
        return InstanceLocks.search(search, found -> locks.lockInstancesOf(receivers.apply(found)));
    }

    private Found find(
            RegisteredChannel channel,
            ReadResult reading,
            @Nullable OffsetDateTime waitingSince,
            @Nullable EnteredFor wait,
            @Nullable InstanceLocks locks) {
        if (reading instanceof ReadResult.Events events) {
            Found found = find(events.events(), channel, waitingSince, wait, locks);
            Undelivered rejection = found.rejection();
            if (rejection == null && events.respeltKey() != null) {
                return new Found(Outcome.undelivered(Reason.NO_CORRELATION_VALUE, ErrorText.of(events.respeltKey())));
            }
            String hint = events.hint();
            return rejection == null || hint == null ? found : new Found(rejection.withHint(hint));
        }
        return new Found(Outcome.withoutEvents(reading));
    }

    private Found find(
            List<EventInstance> events,
            RegisteredChannel channel,
            @Nullable OffsetDateTime waitingSince,
            @Nullable EnteredFor wait,
            @Nullable InstanceLocks locks) {
        List<Target> targets = new ArrayList<>();
        List<Route> unclaimed = new ArrayList<>();
        // Only the delivery of a single event locks its instance early, and narrows a repeated search to it.
        InstanceLocks early = events.size() == 1 ? locks : null;
        for (EventInstance event : events) {
            Route route = route(event, channel.config(), early == null ? null : early.onlyInstance());
            String validationError = route.validationError();
            if (validationError != null) {
                // A validation error never quotes the body, so it may be logged and shown to every operator.
                return new Found(Outcome.undelivered(Reason.UNREADABLE, ErrorText.of(validationError)));
            }
            List<EventSubscription> matches = route.find();
            if (early != null) {
                early.lockEarly(matches);
            }
            if (matches.isEmpty() && appConsumers.isEmpty()) {
                return new Found(route.noMatch());
            } else if (matches.isEmpty()) {
                unclaimed.add(route);
            }
            ChannelPolicy policy = channel.config().policy(event.getEventKey());
            ReceiverSelection choice = select(matches, policy, wait);
            if (!choice.ambiguous().isEmpty()) {
                return new Found(
                        Outcome.undelivered(Reason.AMBIGUOUS, ErrorText.of(choice.describe(receivers::details))));
            }
            List<EventSubscription> chosen = choice.withoutSkipped(policy, waitingSince, receivers::isSuspended);
            if (locks != null && policy.cardinality() == ChannelPolicy.Cardinality.ALL) {
                chosen = locks.audience().withoutNewcomers(event, chosen);
            }
            chosen.forEach(to -> targets.add(new Target(route, to)));
        }
        Found found = new Found(targets, unclaimed, null);
        Undelivered objection = checks.inSearch(channel, found);
        return objection == null ? found : new Found(objection);
    }

    /**
     * Selects the receivers among the matching event subscriptions. {@code wait} is set only if an operator entered the
     * message for a specific wait.
     */
    ReceiverSelection select(List<EventSubscription> matches, ChannelPolicy policy, @Nullable EnteredFor wait) {
        List<EventSubscription> eligible =
                wait == null ? matches : wait.eligible(matches, policy.cardinality(), new Callers(receivers));
        return ReceiverSelection.of(eligible, policy.cardinality(), receivers::definition);
    }

    /** Finds the event subscriptions that match any event of a message, whatever the channel's policy. */
    Stream<EventSubscription> matches(RegisteredChannel channel, ReadResult.Events reading) {
        return reading.events().stream().flatMap(event -> matches(channel, event).stream());
    }

    /** Finds the event subscriptions that match an event; none on a channel with a look-up, which ignores them. */
    List<EventSubscription> matches(RegisteredChannel channel, EventInstance event) {
        if (channel.config().hasLookup()) {
            return List.of();
        }
        Route route = route(event, channel.config());
        return route.validationError() == null ? route.find() : List.of();
    }

    Route route(EventInstance event, ChannelConfig channel) {
        return route(event, channel, null);
    }

    private Route route(EventInstance event, ChannelConfig channel, @Nullable String foundBefore) {
        BpmnMessageTarget correlation = channel.correlation();
        EventModel model = definitions.modelOf(event);
        return correlation == null
                ? new RegistryRoute(receivers, event, parameters(model), model)
                : new BpmnMessageRoute(receivers, correlation, event, parameters(model), model, foundBefore);
    }

    /**
     * Returns the names of all correlation parameters in the event's definition, even those without a value in the
     * message.
     */
    private static Set<String> parameters(@Nullable EventModel model) {
        return model == null
                ? Set.of()
                : model.getCorrelationParameters().stream()
                        .map(EventPayload::getName)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * The result of a search for receivers, which changes nothing.
     *
     * @param targets all receivers of the message
     * @param unclaimed the events that no process or case receives; empty unless the application has its own event
     *     registry consumers
     * @param rejection why the message can't be delivered now; null if it can
     */
    record Found(List<Target> targets, List<Route> unclaimed, @Nullable Undelivered rejection) {
        static final Found NONE = new Found(List.of(), List.of(), null);

        Found(Undelivered rejection) {
            this(List.of(), List.of(), rejection);
        }

        List<EventSubscription> receivers() {
            return targets.stream().map(Target::to).toList();
        }
    }
}
