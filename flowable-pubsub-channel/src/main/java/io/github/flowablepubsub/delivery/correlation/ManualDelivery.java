package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.Triggered;
import java.util.List;
import java.util.function.Supplier;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** Delivers a message to a receiver that an operator chooses. */
@Internal
public final class ManualDelivery {

    private final ReceiverSearch search;
    private final MessageReader reader;
    private final Tracing tracing;

    ManualDelivery(ReceiverSearch search, MessageReader reader, Tracing tracing) {
        this.search = search;
        this.reader = reader;
        this.tracing = tracing;
    }

    /** Throws a {@link NotReceivingException} if no receiver may get the message. Call it before taking instance locks. */
    public void check(RegisteredChannel channel, InboxMessage message, String receiver) {
        refuse(search.checks().beforeSearch(channel, message), receiver);
    }

    /**
     * Delivers a message to the one receiver that an operator chose, regardless of the channel's cardinality and other
     * receivers.
     *
     * @param receiver the id of an execution, process instance, plan item instance or case instance
     * @return the update that marks the message's inbox row as delivered
     * @throws NotReceivingException if that receiver can't take the message now; nothing was changed
     * @throws RuntimeException if the delivery failed; let it propagate, so that the partial effects are rolled back
     */
    public RowChange deliverTo(RegisteredChannel channel, Incoming message, String receiver, InstanceLocks locks) {
        ParsedMessage parsed = reader.parseOnce(channel, message);
        Route route = routeOfOnlyEvent(channel, parsed::resultWithBody);
        CurrentDelivery.begin(channel.id(), message.messageId());
        locks.beginSearch(channel.id(), message);
        EventSubscription to = ReceiverSearch.underLocks(
                locks,
                () -> ReceiverSelection.chosenByOperator(route.find(), receiver, search.receivers()::details),
                List::of);
        Fanout.Target target = new Fanout.Target(route, to);
        refuse(search.checks().forChosenReceiver(channel, target), receiver);
        boolean unused = tracing.correlate(channel.id(), channel.config().subscriptions(), message, () -> {
            route.deliver(to);
            UnlockedBranches.check(locks);
            return search.appConsumers().handle(route.event);
        });
        return RowChange.delivered(
                new Triggered(TriggeredReceivers.of(to, locks.callers()), MissingFields.hashesOf(List.of(target))));
    }

    private static void refuse(@Nullable Undelivered objection, String receiver) {
        if (objection != null) {
            String error = objection.error().whole();
            throw new NotReceivingException(
                    switch (objection.reason()) {
                        case DUPLICATE_CONFLICT ->
                            error + ". Retry it instead: it is then parked as a conflict, whose page shows both";
                        case SUSPENDED -> receiver + " is suspended; activate it, then deliver the message";
                        case NO_MATCH -> receiver + " has not sent its request yet; retry its send job first";
                        case UNKNOWN_FIELD -> error + ". Otherwise add the field to the event, and map it";
                        case MISSING_FIELD -> error + ". Otherwise edit the message to add the field";
                        case ERASES_VARIABLE -> error + ". Otherwise fix the model, and migrate the instance";
                        default -> error;
                    });
        }
    }

    /**
     * Returns up to ten waiting receivers that an operator can choose for {@link #deliverTo}. Changes nothing.
     *
     * @throws NotReceivingException if the message can't be read as one event, or can't be correlated
     */
    public List<Subscription> candidates(RegisteredChannel channel, Incoming message) {
        return ReceiverSelection.candidates(
                routeOfOnlyEvent(channel, () -> reader.readUnfiltered(channel, message))
                        .find(),
                search.receivers()::details);
    }

    private Route routeOfOnlyEvent(RegisteredChannel channel, Supplier<ReadResult> read) {
        if (channel.config().hasLookup()) {
            throw new NotReceivingException("The look-up of channel " + channel.id()
                    + " chooses the receiver, so you can't choose one. Retry the message to offer it again");
        }
        search.definitions().refresh();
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
        Route route = search.route(events.events().get(0), channel.config());
        String validationError = route.validationError();
        if (validationError != null) {
            throw new NotReceivingException("The message can't be looked up: " + validationError);
        }
        return route;
    }
}
