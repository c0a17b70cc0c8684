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
final class ReceiverSearch {

    private final Receivers receivers;
    private final EventDefinitions definitions;
    private final AppConsumers appConsumers;

    ReceiverSearch(Receivers receivers, EventDefinitions definitions, AppConsumers appConsumers) {
        this.receivers = receivers;
        this.definitions = definitions;
        this.appConsumers = appConsumers;
    }

    /** Finds the receivers that a stored message would have if it were delivered now. Takes no lock. */
    Found peek(PendingMessage message) {
        return find(message, message.parsed().result(), SearchListener.NONE);
    }

    /** Finds the receivers that a parsed message would have if it arrived now. Takes no lock. */
    Found peek(RegisteredChannel channel, ReadResult reading, @Nullable EnteredFor wait) {
        return find(channel, reading, null, wait, SearchListener.NONE);
    }

    /** Finds the receivers for a delivery, and may already lock an instance. Run it within {@link #underLocks}. */
    Found findForDelivery(PendingMessage message, ReadResult reading, InstanceLocks locks) {
        return find(message, reading, new Locking(locks));
    }

    /** Runs a search for event subscriptions, and locks their instances, as {@link InstanceLocks#search} does. */
    static <T> T underLocks(InstanceLocks locks, Supplier<T> search, Function<T, List<EventSubscription>> receivers) {
        return InstanceLocks.search(search, found -> locks.lockInstancesOf(receivers.apply(found)));
    }

    private Found find(PendingMessage message, ReadResult reading, SearchListener listener) {
        EnteredFor wait = EnteredFor.namedBy(message.parsed().incoming().messageId());
        return find(message.parsed().channel(), reading, message.waitingSince(), wait, listener);
    }

    private Found find(
            RegisteredChannel channel,
            ReadResult reading,
            @Nullable OffsetDateTime waitingSince,
            @Nullable EnteredFor wait,
            SearchListener listener) {
        if (reading instanceof ReadResult.Events events) {
            Found found = find(events.events(), channel.config(), waitingSince, wait, listener);
            Undelivered rejection = found.rejection();
            String hint = events.hint();
            return rejection == null || hint == null ? found : new Found(rejection.withHint(hint));
        }
        return new Found(Outcome.withoutEvents(reading));
    }

    private Found find(
            List<EventInstance> events,
            ChannelConfig channel,
            @Nullable OffsetDateTime waitingSince,
            @Nullable EnteredFor wait,
            SearchListener listener) {
        List<Target> targets = new ArrayList<>();
        List<Route> unclaimed = new ArrayList<>();
        SearchListener ofOnlyEvent = events.size() == 1 ? listener : SearchListener.NONE;
        for (EventInstance event : events) {
            Route route = route(event, channel, ofOnlyEvent.onlyInstance());
            String validationError = route.validationError();
            if (validationError != null) {
                // A validation error never quotes the body, so it may be logged and shown to every operator.
                return new Found(Outcome.undelivered(Reason.UNREADABLE, ErrorText.of(validationError)));
            }
            List<EventSubscription> matches = route.find();
            ofOnlyEvent.matched(matches);
            if (matches.isEmpty() && appConsumers.isEmpty()) {
                return new Found(route.noMatch());
            } else if (matches.isEmpty()) {
                unclaimed.add(route);
            }
            ChannelPolicy policy = channel.policy(event.getEventKey());
            ReceiverSelection choice = select(matches, policy, wait);
            if (!choice.ambiguous().isEmpty()) {
                return new Found(
                        Outcome.undelivered(Reason.AMBIGUOUS, ErrorText.of(choice.describe(receivers::details))));
            }
            List<EventSubscription> chosen = choice.withoutSkipped(policy, waitingSince, receivers::isSuspended);
            if (policy.cardinality() == ChannelPolicy.Cardinality.ALL) {
                chosen = listener.audience(event, chosen);
            }
            chosen.forEach(to -> targets.add(new Target(route, to)));
        }
        for (Target target : targets) {
            if (receivers.isSuspended(target.to())) {
                return new Found(suspended(target, targets));
            } else if (receivers.hasUnsentRequest(target.to())) {
                return new Found(unsentRequest(target));
            }
        }
        return new Found(targets, unclaimed, null);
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
                : new BpmnMessageRoute(receivers, correlation, event, parameters(model), foundBefore);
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

    private Undelivered unsentRequest(Target target) {
        String detail = "Its receiver has not sent its request yet: "
                + receivers.details(target.to()).describe()
                + ". The message is delivered when the task's send job succeeds";
        return Outcome.requestNotSent(detail, target.route().awaited());
    }

    /** Returns the outcome for a suspended receiver. Delivery is atomic, so the other receivers wait too. */
    private Undelivered suspended(Target target, List<Target> all) {
        long active =
                all.stream().filter(each -> !receivers.isSuspended(each.to())).count();
        String who = Receivers.execution(target.to()) == null ? "A process definition" : "A receiver";
        String others = active == 0 ? "" : " and holds up " + active + " active receiver" + (active == 1 ? "" : "s");
        String detail = who + " is suspended" + others + ": "
                + receivers.details(target.to()).describe() + ". Its activation wakes the message";
        return Outcome.suspended(detail, target.route().awaited(), active > 0);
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
        Found(Undelivered rejection) {
            this(List.of(), List.of(), rejection);
        }

        List<EventSubscription> receivers() {
            return targets.stream().map(Target::to).toList();
        }

        /**
         * Returns whether the search proves that the wait for which an operator entered the message is not among the
         * receivers.
         */
        boolean lacks(EnteredFor wait) {
            return rejection == null
                    ? receivers().stream().noneMatch(wait::is)
                    : rejection.reason() == Reason.NO_MATCH && !rejection.receiverPending();
        }
    }

    /**
     * Callbacks during the search for receivers, through which a delivery locks an instance early and narrows a
     * repeated search.
     */
    private interface SearchListener {
        SearchListener NONE = new SearchListener() {};

        /** Returns the receiving instance that an earlier search for this message found, if it found exactly one. */
        default @Nullable String onlyInstance() {
            return null;
        }

        default void matched(List<EventSubscription> matches) {}

        /** Returns those of the found event subscriptions that should receive a broadcast; by default, all of them. */
        default List<EventSubscription> audience(EventInstance event, List<EventSubscription> found) {
            return found;
        }
    }

    private record Locking(InstanceLocks locks) implements SearchListener {
        @Override
        public @Nullable String onlyInstance() {
            return locks.onlyInstance();
        }

        @Override
        public void matched(List<EventSubscription> matches) {
            locks.lockEarly(matches);
        }

        @Override
        public List<EventSubscription> audience(EventInstance event, List<EventSubscription> found) {
            return locks.audience().withoutNewcomers(event, found);
        }
    }
}
