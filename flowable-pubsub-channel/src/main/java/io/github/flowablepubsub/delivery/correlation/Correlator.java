package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Correlation.Trigger;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.guard.CaughtFailures;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Correlates one message with the event registry subscriptions of BPMN and CMMN models. A channel can choose plain BPMN
 * message subscriptions or the application's look-up instead. It triggers all receivers or none, in the transaction of the running
 * engine command. It skips the channel's filter, which has already accepted the message.
 */
@Internal
public class Correlator {

    private final LocalInstanceLocks localLocks = new LocalInstanceLocks();
    private final Receivers receivers;
    private final ExpectedSearches expectedSearches;
    private final AppConsumers appConsumers;
    private final WaitingModels waitingModels;
    private final Correlation bySubscriptions;
    private final Correlation byLookup;
    private final ReceiverQueries queries;
    private final ManualDelivery manualDelivery;
    private final TriggerChecks checks;
    private final MessageReader reader;
    private final Tracing tracing;
    private final EventRegistryEngineConfiguration eventRegistry;

    public Correlator(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration eventRegistry,
            ChannelRegistry channels,
            MessageReader reader,
            EventDefinitions definitions,
            Tracing tracing,
            Ignored ignored,
            OlderMessages olderMessages,
            CatchingUp catchingUp,
            EarlierTimers timers) {
        this.receivers = new Receivers(engine);
        this.expectedSearches = new ExpectedSearches(receivers);
        this.appConsumers = new AppConsumers(eventRegistry);
        this.waitingModels = new WaitingModels(receivers, channels);
        this.checks = new TriggerChecks(
                channels,
                receivers,
                new SuspectedCopies(receivers, appConsumers),
                new ModelMismatches(receivers, definitions, new Findings(receivers, ignored)),
                waitingModels,
                new InstanceOrder(receivers, channels, olderMessages, catchingUp),
                timers);
        ReceiverSearch search = new ReceiverSearch(receivers, definitions, appConsumers, checks);
        this.bySubscriptions = new SubscriptionCorrelation(search, expectedSearches);
        this.byLookup = new LookupCorrelation(new DelegateExpressions(eventRegistry), definitions, receivers, checks);
        this.queries = new ReceiverQueries(search, reader);
        this.manualDelivery = new ManualDelivery(search, reader, tracing);
        this.reader = reader;
        this.tracing = tracing;
        this.eventRegistry = eventRegistry;
    }

    /**
     * Wraps a message so that repeated searches for its receivers can reuse the parsed body. Parsing is deferred until
     * first use.
     */
    public PendingMessage parseOnce(
            RegisteredChannel channel, Incoming message, @Nullable OffsetDateTime waitingSince, Duration age) {
        return new PendingMessage(reader.parseOnce(channel, message), waitingSince, age, null);
    }

    /** Reports that this node has deployed or undeployed processes or cases. Never blocks. */
    public void modelsDeployed() {
        waitingModels.deployed();
    }

    public ReceiverQueries queries() {
        return queries;
    }

    public ExpectedSearches expectedSearches() {
        return expectedSearches;
    }

    public TriggerChecks checks() {
        return checks;
    }

    public ManualDelivery manualDelivery() {
        return manualDelivery;
    }

    public LocalInstanceLocks localLocks() {
        return localLocks;
    }

    /** Creates the object through which one delivery locks its process instances. Nothing is locked yet. */
    public InstanceLocks newDeliveryLocks() {
        return new InstanceLocks(localLocks, receivers, /* forOperator= */ false);
    }

    /**
     * Creates the object through which an operator's action locks process instances. It waits a few seconds for a busy
     * instance, because the action is not retried later.
     */
    public InstanceLocks newOperatorLocks() {
        return new InstanceLocks(localLocks, receivers, /* forOperator= */ true);
    }

    /**
     * Locks the instance that owns an event subscription, as a delivery would. Entities that were loaded before this
     * call must be loaded again.
     *
     * @throws InstanceBusyException if a message is being delivered to the instance
     */
    public void lockInstanceOf(EventSubscription wait, InstanceLocks locks) {
        locks.lockInstancesOf(List.of(wait));
    }

    /**
     * Finds the message's receivers, locks their instances, and triggers them.
     *
     * @param turn knows whether an older message must go first. It is asked after the search
     *     for receivers, so that it sees every event subscription that the search saw
     * @param beforeDelivery runs before the look-up, the claim check, the receivers or the application's event consumers are called,
     *     so that later failures can be attributed to them. It throws if the delivery has timed out
     * @return the outcome; nothing was changed unless it is {@link Outcome.Delivered}
     * @throws InstanceBusyException if another delivery runs in one of the instances
     * @throws RuntimeException if the delivery failed; let it propagate, so that the partial effects are rolled back
     */
    public Outcome correlate(PendingMessage pending, InstanceLocks locks, Turn turn, Runnable beforeDelivery) {
        RegisteredChannel channel = pending.parsed().channel();
        CurrentDelivery.begin(channel.id(), pending.parsed().incoming().messageId());
        Trigger trigger = searchAndLock(pending, locks, beforeDelivery);
        return traced(channel, pending.parsed().incoming(), () -> trigger.run(turn));
    }

    /**
     * Finds and locks the receivers before the tracing span begins, so that a delivery that finds its instance busy
     * leaves no span. Any other failure of the search is thrown by the returned trigger, so that the span records it.
     */
    private Trigger searchAndLock(PendingMessage pending, InstanceLocks locks, Runnable beforeDelivery) {
        try {
            locks.beginSearch(pending.parsed().channel().id(), pending.parsed().incoming());
            return correlationOf(pending.parsed()).findAndLock(pending, locks, beforeDelivery);
        } catch (InstanceBusyException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            return turn -> {
                throw e;
            };
        }
    }

    /**
     * Runs a delivery in a tracing span. An {@code InstanceBusyException}, which can still occur after a claim check,
     * is rethrown outside the span so that it is not recorded as an error.
     */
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

    private Correlation correlationOf(ParsedMessage message) {
        return message.channel().config().hasLookup() ? byLookup : bySubscriptions;
    }

    /**
     * Returns whether a waiting message has a receiver now, and so goes before the newer message that is being
     * delivered. Takes no lock.
     *
     * @throws OlderLookupFailedException if the channel's look-up fails; let it roll the transaction back
     */
    public boolean hasReceiver(PendingMessage older) {
        return correlationOf(older.parsed()).hasReceiver(older);
    }

    /**
     * Returns why a message would have to wait now: {@code SUSPENDED}, or {@code NO_MATCH} for any other cause; null if
     * a delivery is worth attempting. Takes no lock, and calls no look-up.
     */
    public @Nullable Reason reasonToWait(PendingMessage message) {
        return correlationOf(message.parsed()).reasonToWait(message);
    }

    /** Returns whether a message gets a last attempt, because it may have had a receiver before it expired. */
    public boolean mayHaveHadReceiverAt(ParsedMessage message, OffsetDateTime time) {
        return correlationOf(message).mayHaveHadReceiverAt(message, time);
    }

    /** Returns whether the application's own code consumes events, so that a message needs no receiver in a model. */
    public boolean hasAppConsumers() {
        return !appConsumers.isEmpty();
    }

    /**
     * Passes the events of a message that is parked or discarded for lack of a receiver to the application's
     * non-matching event consumer, if there is one.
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
                CaughtFailures.run(
                        "non-matching event consumer",
                        () -> consumer.handleNonMatchingEvent(
                                new FlowableEventRegistryEvent(event), new EventRegistryProcessingInfo()));
            }
        }
    }
}
