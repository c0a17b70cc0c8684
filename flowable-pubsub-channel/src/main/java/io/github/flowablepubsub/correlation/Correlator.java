package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Fanout.Delivery;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.pipeline.EventDefinitions;
import io.github.flowablepubsub.pipeline.MessageReader;
import io.github.flowablepubsub.pipeline.ParsedMessage;
import io.github.flowablepubsub.pipeline.ReadResult;
import io.github.flowablepubsub.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.Triggered;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Correlates one message with the event registry subscriptions of BPMN and CMMN models, or with plain BPMN message
 * subscriptions if the channel is configured so. It triggers all receivers or none, in the transaction of the running
 * engine command. It skips the channel's filter, which has already accepted the message.
 */
@Internal
public class Correlator {

    /** How often a search is repeated under new locks. The receivers may keep changing meanwhile. */
    private static final int MAX_REPEATS = 2;

    private final InstanceTurns turns = new InstanceTurns();
    private final Receivers receivers;
    private final UniqueStarts uniqueStarts;
    private final LateReplies lateReplies;
    private final MessageReader reader;
    private final EventDefinitions definitions;
    private final Tracing tracing;
    private final EventRegistryEngineConfiguration eventRegistry;

    public Correlator(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration eventRegistry,
            MessageReader reader,
            EventDefinitions definitions,
            Tracing tracing) {
        this.receivers = new Receivers(engine);
        this.uniqueStarts = new UniqueStarts(receivers);
        this.lateReplies = new LateReplies(engine, receivers);
        this.reader = reader;
        this.definitions = definitions;
        this.tracing = tracing;
        this.eventRegistry = eventRegistry;
    }

    /** Prepares a message for the methods that search for its receivers. Reads nothing yet. */
    public PendingMessage parseOnce(
            RegisteredChannel channel, Incoming message, @Nullable OffsetDateTime waitingSince, Duration age) {
        return new PendingMessage(reader.parseOnce(channel, message), waitingSince, age);
    }

    public InstanceTurns turns() {
        return turns;
    }

    /**
     * Creates the locks for one delivery, which hold nothing yet.
     *
     * @param patient whether to wait a few seconds for a busy instance, because the caller can't come back later
     */
    public InstanceLocks newLocks(boolean patient) {
        return new InstanceLocks(turns, receivers, patient);
    }

    /**
     * Locks the instance of a wait as a delivery would. Entities that were loaded before must be loaded again.
     *
     * @throws InstanceBusyException if a delivery runs in it
     */
    public void lockInstanceOf(EventSubscription wait, InstanceLocks locks) {
        locks.cover(List.of(wait));
    }

    /**
     * Finds the message's receivers, locks their instances, and triggers them.
     *
     * @param isNext checks that the message is next in its lane. It is called after the search for receivers, so that
     *     it sees every subscription that the search saw
     * @param beforeDelivery runs before the claim check, the receivers or the application's event consumers are called,
     *     so that later failures can be attributed to them
     * @return the outcome; nothing was changed unless it is {@link Outcome.Delivered}
     * @throws InstanceBusyException if another delivery runs in one of the instances
     * @throws RuntimeException if the delivery failed; let it propagate, so that the partial effects are rolled back
     */
    public Outcome correlate(
            PendingMessage pending, InstanceLocks locks, BooleanSupplier isNext, Runnable beforeDelivery) {
        RegisteredChannel channel = pending.parsed().channel();
        Incoming message = pending.parsed().incoming();
        Supplier<Found> search = searchAndLock(pending, locks);
        return traced(channel, message, () -> {
            Found found = search.get();
            if (!isNext.getAsBoolean()) {
                return new Outcome.NotNext();
            }
            if (found.rejection() == null && channel.config().claimCheckDelegateExpression() != null) {
                beforeDelivery.run();
                ReadResult withBody = pending.parsed().resultWithBody();
                locks.beginSearch(channel.id(), message);
                found = underLocks(
                        locks, () -> find(channel, withBody, pending.waitingSince(), locks), Found::receivers);
            }
            EnteredFor wait = EnteredFor.namedBy(message.messageId());
            if (wait != null && (found.lacks(wait) || wait.wasAnswered(channel.id(), message.messageId()))) {
                return Outcome.undelivered(
                        Reason.SUBSCRIPTION_GONE, "It was entered for one wait, and answers no other");
            } else if (found.rejection() != null) {
                return found.rejection();
            }
            lateReplies.check(pending, found.receivers());
            return deliver(found, beforeDelivery);
        });
    }

    /**
     * Finds and locks the receivers before the span begins, so that a message that steps aside leaves no span. The result
     * throws any other failure of the search, which belongs in the span.
     */
    private Supplier<Found> searchAndLock(PendingMessage pending, InstanceLocks locks) {
        try {
            locks.beginSearch(pending.parsed().channel().id(), pending.parsed().incoming());
            Found found = underLocks(locks, () -> findWithCurrentDefinitions(pending, locks), Found::receivers);
            return () -> found;
        } catch (InstanceBusyException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            return () -> {
                throw e;
            };
        }
    }

    /** Traces a delivery. It may still step aside after its claim check, which is not an error of its span. */
    private Outcome traced(RegisteredChannel channel, Incoming message, Supplier<Outcome> delivery) {
        List<InstanceBusyException> busy = new ArrayList<>();
        Outcome outcome = tracing.correlate(channel.id(), channel.config().subscriptions(), message, () -> {
            try {
                return delivery.get();
            } catch (InstanceBusyException e) {
                busy.add(e);
                return new Outcome.NotNext();
            }
        });
        if (!busy.isEmpty()) {
            throw busy.get(0);
        }
        return outcome;
    }

    /** Runs a search, locks the instances that it has found, and runs it again to see what their last delivery left. */
    private static <T> T underLocks(
            InstanceLocks locks, Supplier<T> search, Function<T, List<EventSubscription>> receivers) {
        T found = search.get();
        for (int repeats = 0; locks.cover(receivers.apply(found)) && repeats < MAX_REPEATS; repeats++) {
            found = search.get();
        }
        return found;
    }

    /**
     * Finds the message's receivers. If there are none, refreshes the event definitions and searches again if they
     * changed.
     */
    private Found findWithCurrentDefinitions(PendingMessage message, InstanceLocks locks) {
        long changes = definitions.changes();
        Found found = find(message, locks);
        if (found.deliveries().isEmpty()) {
            definitions.refresh();
            ReadResult unused = message.parsed().result(); // reloads the event definition, which may raise changes()
            return changes == definitions.changes() ? found : find(message, locks);
        }
        return found;
    }

    /**
     * The result of a search for receivers, which changes nothing.
     *
     * @param deliveries all receivers of the message
     * @param unclaimed the events that no process or case receives; empty unless the application has its own consumers
     * @param rejection why the message can't be delivered now; null if it can
     */
    private record Found(List<Delivery> deliveries, List<Route> unclaimed, @Nullable Undelivered rejection) {
        Found(Undelivered rejection) {
            this(List.of(), List.of(), rejection);
        }

        List<EventSubscription> receivers() {
            return deliveries.stream().map(Delivery::to).toList();
        }

        /** Returns whether the search has shown that this wait is not among the receivers. */
        boolean lacks(EnteredFor wait) {
            return rejection == null
                    ? receivers().stream().noneMatch(wait::is)
                    : rejection.reason() == Reason.NO_MATCH && !rejection.receiverPending();
        }
    }

    /**
     * Searches for a message's receivers.
     *
     * @param locks those of the delivery that is to follow; null if none is
     */
    private Found find(PendingMessage message, @Nullable InstanceLocks locks) {
        return find(message.parsed().channel(), message.parsed().result(), message.waitingSince(), locks);
    }

    private Found find(
            RegisteredChannel channel,
            ReadResult reading,
            @Nullable OffsetDateTime waitingSince,
            @Nullable InstanceLocks locks) {
        if (reading instanceof ReadResult.Events events) {
            Found found = find(events.events(), channel.config(), waitingSince, locks);
            Undelivered rejection = found.rejection();
            String hint = events.hint();
            return rejection == null || hint == null ? found : new Found(rejection.withHint(hint));
        } else if (reading instanceof ReadResult.UnknownEvent unknown) {
            return new Found(Outcome.unknownEvent(unknown.eventKey()));
        } else if (reading instanceof ReadResult.Unreadable unreadable) {
            return new Found(Outcome.undelivered(Reason.UNREADABLE, unreadable.error()));
        }
        return new Found(Outcome.undelivered(Reason.FILTERED, ""));
    }

    private Found find(
            List<EventInstance> events,
            ChannelConfig channel,
            @Nullable OffsetDateTime waitingSince,
            @Nullable InstanceLocks locks) {
        List<Delivery> deliveries = new ArrayList<>();
        List<Route> unclaimed = new ArrayList<>();
        InstanceLocks ofOnlyEvent = events.size() == 1 ? locks : null;
        for (EventInstance event : events) {
            Route route = route(event, channel, ofOnlyEvent == null ? null : ofOnlyEvent.onlyInstance());
            String obstacle = route.obstacle();
            if (obstacle != null) {
                return new Found(Outcome.undelivered(Reason.UNREADABLE, obstacle));
            }
            List<EventSubscription> matches = route.find();
            if (ofOnlyEvent != null) {
                ofOnlyEvent.lockEarly(matches);
            }
            if (matches.isEmpty() && appConsumers().isEmpty()) {
                return new Found(route.noMatch());
            } else if (matches.isEmpty()) {
                unclaimed.add(route);
            }
            ChannelPolicy policy = channel.policy(event.getEventKey());
            ReceiverSelection choice = ReceiverSelection.of(matches, policy.cardinality(), receivers::definition);
            if (!choice.ambiguous().isEmpty()) {
                return new Found(Outcome.undelivered(Reason.AMBIGUOUS, choice.describe(receivers::details)));
            }
            List<EventSubscription> chosen = choice.withoutSkipped(policy, waitingSince, receivers::isSuspended);
            if (locks != null && policy.cardinality() == ChannelPolicy.Cardinality.ALL) {
                chosen = locks.audience().withoutNewcomers(event, chosen);
            }
            chosen.forEach(to -> deliveries.add(new Delivery(route, to)));
        }
        for (Delivery delivery : deliveries) {
            if (receivers.isSuspended(delivery.to())) {
                return new Found(suspended(delivery, deliveries));
            } else if (receivers.hasUnsentRequest(delivery.to())) {
                return new Found(unsentRequest(delivery));
            }
        }
        return new Found(deliveries, unclaimed, null);
    }

    private Route route(EventInstance event, ChannelConfig channel) {
        return route(event, channel, null);
    }

    private Route route(EventInstance event, ChannelConfig channel, @Nullable String foundBefore) {
        BpmnMessageTarget correlation = channel.correlation();
        return correlation == null
                ? new RegistryRoute(receivers, event, parameters(event))
                : new BpmnMessageRoute(receivers, correlation, event, parameters(event), foundBefore);
    }

    /**
     * Returns the names of all correlation parameters in the event's definition, even those without a value in the
     * message.
     */
    private Set<String> parameters(EventInstance event) {
        EventModel model = definitions.modelOf(event);
        return model == null
                ? Set.of()
                : model.getCorrelationParameters().stream()
                        .map(EventPayload::getName)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Undelivered unsentRequest(Delivery delivery) {
        String detail = "Its receiver has not sent its request yet: "
                + receivers.details(delivery.to()).describe()
                + ". The message is delivered when the task's send job succeeds";
        return new Undelivered(Reason.NO_MATCH, detail, delivery.route().awaited(), true, false);
    }

    /** Returns the outcome for a suspended receiver. Delivery is atomic, so the other receivers wait too. */
    private Undelivered suspended(Delivery delivery, List<Delivery> all) {
        long active =
                all.stream().filter(each -> !receivers.isSuspended(each.to())).count();
        String who = Receivers.execution(delivery.to()) == null ? "A process definition" : "A receiver";
        String others = active == 0 ? "" : " and holds up " + active + " active receiver" + (active == 1 ? "" : "s");
        String detail = who + " is suspended" + others + ": "
                + receivers.details(delivery.to()).describe() + ". Its activation wakes the message";
        return new Undelivered(Reason.SUSPENDED, detail, delivery.route().awaited(), false, active > 0);
    }

    /**
     * Delivers a message. Events without a receiver go to the application's consumers first, and the message waits if
     * they handle none. Then the receivers are triggered, and the consumers are notified of those events too.
     */
    private Outcome deliver(Found found, Runnable beforeDelivery) {
        beforeDelivery.run();
        Fanout fanout = new Fanout(receivers, found.deliveries());
        List<Route> left = fanout.call(() -> found.unclaimed().stream()
                .filter(route -> !notifyAppConsumers(route.event))
                .toList());
        boolean moved = left.size() < found.unclaimed().size();
        if (moved && !left.isEmpty()) {
            throw new FlowableException(
                    "The app's event consumers have handled a part of this message, and nobody receives event "
                            + left.get(0).event.getEventKey() + " of it. All of it is done or nothing: publish its"
                            + " events one by one");
        } else if (!left.isEmpty()) {
            return left.get(0).noMatch();
        }
        moved |= fanout.trigger();
        for (Route route :
                found.deliveries().stream().map(Delivery::route).distinct().toList()) {
            moved |= notifyAppConsumers(route.event);
        }
        return moved
                ? new Outcome.Delivered(fanout.triggered())
                : Outcome.undelivered(Reason.UNIQUE_INSTANCE_EXISTS, "");
    }

    /**
     * Returns the application's own event registry consumers, without Flowable's BPMN and CMMN consumers, which this
     * class replaces. Not cached, because an application may register one at runtime.
     */
    private List<EventRegistryEventConsumer> appConsumers() {
        return eventRegistry.getEventRegistryEventConsumers().values().stream()
                .filter(consumer -> !BypassedExtensions.FLOWABLE_CONSUMERS.containsKey(consumer.getConsumerKey()))
                .toList();
    }

    /** Returns whether the application's own code consumes events, so that a message needs no receiver in a model. */
    public boolean hasAppConsumers() {
        return !appConsumers().isEmpty();
    }

    /**
     * Passes the event to all of the application's consumers. Returns whether one handled it, so that it needs no other
     * receiver.
     */
    private boolean notifyAppConsumers(EventInstance event) {
        boolean handled = false;
        for (EventRegistryEventConsumer consumer : appConsumers()) {
            EventRegistryProcessingInfo info = consumer.eventReceived(new FlowableEventRegistryEvent(event));
            handled |= info != null && info.eventHandled();
        }
        return handled;
    }

    /**
     * Returns why a message would have to wait now: {@code SUSPENDED}, or {@code NO_MATCH} for any other cause; null if
     * a delivery is worth attempting. Changes nothing.
     */
    public @Nullable Reason reasonToWait(PendingMessage message) {
        Found found = find(message, null);
        Reason rejection = found.rejection() == null ? null : found.rejection().reason();
        if (rejection == Reason.AMBIGUOUS
                || (rejection == null && found.unclaimed().isEmpty())) {
            return null;
        }
        return rejection == Reason.SUSPENDED ? rejection : Reason.NO_MATCH;
    }

    /**
     * Delivers a message to the one receiver that an operator chose, regardless of the channel's cardinality and other
     * receivers.
     *
     * @param receiver the id of an execution, process instance, plan item instance or case instance
     * @return the change that finishes the message's row
     * @throws NotReceivingException if that receiver can't take the message now; nothing was changed
     * @throws RuntimeException if the delivery failed; let it propagate, so that the partial effects are rolled back
     */
    public RowChange deliverTo(RegisteredChannel channel, Incoming message, String receiver, InstanceLocks locks) {
        ParsedMessage parsed = reader.parseOnce(channel, message);
        Route route = routeByHand(channel, parsed::resultWithBody);
        locks.beginSearch(channel.id(), message);
        EventSubscription to =
                underLocks(locks, () -> ReceiverSelection.byHand(route.find(), receiver, receivers::details), List::of);
        if (receivers.isSuspended(to)) {
            throw new NotReceivingException(receiver + " is suspended; activate it, then deliver the message");
        } else if (receivers.hasUnsentRequest(to)) {
            throw new NotReceivingException(receiver + " has not sent its request yet; retry its send job first");
        }
        boolean unused = tracing.correlate(channel.id(), channel.config().subscriptions(), message, () -> {
            route.deliver(to);
            EndedBranches.updateTheirScopes();
            return notifyAppConsumers(route.event);
        });
        return RowChange.delivered(new Triggered(TriggeredReceivers.of(to))).withNote(parsed.note());
    }

    /**
     * Returns up to ten waiting receivers that an operator can choose for {@link #deliverTo}. Changes nothing.
     *
     * @throws NotReceivingException if the message can't be read as one event, or can't be correlated
     */
    public List<Subscription> candidates(RegisteredChannel channel, Incoming message) {
        return ReceiverSelection.candidates(
                routeByHand(channel, () -> reader.readUnfiltered(channel, message))
                        .find(),
                receivers::details);
    }

    private Route routeByHand(RegisteredChannel channel, Supplier<ReadResult> read) {
        definitions.refresh();
        ReadResult reading;
        try {
            reading = read.get();
        } catch (SchemaUnavailableException e) {
            throw new NotReceivingException("The message can't be read now. " + e.getMessage());
        }
        if (!(reading instanceof ReadResult.Events events) || events.events().size() != 1) {
            throw new NotReceivingException(
                    "The message is not read as one event of a definition that is deployed, as a"
                            + " chosen receiver needs it");
        }
        Route route = route(events.events().get(0), channel.config());
        String obstacle = route.obstacle();
        if (obstacle != null) {
            throw new NotReceivingException("The message can't be looked up: " + obstacle);
        }
        return route;
    }

    /**
     * Passes the events of a message that is given up for lack of a receiver to the application's non-matching event
     * consumer, if there is one.
     *
     * @param beforeConsumer runs first, so that later failures can be attributed to the application's code
     */
    public void reportNonMatching(
            InboxSession session, RegisteredChannel channel, InboxRow message, Runnable beforeConsumer) {
        var consumer = eventRegistry.getNonMatchingEventConsumer();
        if (consumer != null
                && !message.cleared()
                && reader.readUnfiltered(channel, message.incoming(session)) instanceof ReadResult.Events read) {
            beforeConsumer.run();
            for (EventInstance event : read.events()) {
                consumer.handleNonMatchingEvent(
                        new FlowableEventRegistryEvent(event), new EventRegistryProcessingInfo());
            }
        }
    }

    /**
     * Describes what the engine knows about the correlation key of a message without a receiver. Runs only cheap
     * queries.
     */
    public String diagnose(InboxSession session, RegisteredChannel channel, InboxRow message) {
        List<EventInstance> found = List.of();
        if (!message.cleared()
                && reader.readUnfiltered(channel, message.incoming(session)) instanceof ReadResult.Events events) {
            found = events.events();
        }
        return new NoMatchDiagnosis(receivers).describe(session, message, found);
    }

    /** Returns why a message with this reading could not be delivered now; null if it could. Changes nothing. */
    public @Nullable Undelivered rejection(RegisteredChannel channel, ReadResult reading) {
        return find(channel, reading, null, null).rejection();
    }

    /** Returns whether a message matches this wait now. Changes nothing. */
    public boolean reaches(RegisteredChannel channel, ReadResult.Events reading, EnteredFor wait) {
        return matches(channel, reading).anyMatch(wait::is);
    }

    private Stream<EventSubscription> matches(RegisteredChannel channel, ReadResult.Events reading) {
        return reading.events().stream()
                .map(event -> route(event, channel.config()))
                .filter(route -> route.obstacle() == null)
                .flatMap(route -> route.find().stream());
    }

    /** All subscriptions that match an event now, start events included. Changes nothing. */
    public List<Subscription> matching(RegisteredChannel channel, EventInstance event, int limit) {
        Route route = route(event, channel.config());
        if (route.obstacle() != null) {
            return List.of();
        }
        return route.find().stream().limit(limit).map(receivers::details).toList();
    }

    /**
     * Returns whether a subscription for the message exists that was created by this time. Changes nothing. Unique starts do not count:
     * they take a message only once their instance has ended, and that time is not known.
     */
    public boolean hadReceiverAt(ParsedMessage message, OffsetDateTime time) {
        return message.result() instanceof ReadResult.Events read
                && matches(message.channel(), read)
                        .anyMatch(found -> !found.getCreated().toInstant().isAfter(time.toInstant())
                                && !uniqueStarts.isUnique(found));
    }
}
