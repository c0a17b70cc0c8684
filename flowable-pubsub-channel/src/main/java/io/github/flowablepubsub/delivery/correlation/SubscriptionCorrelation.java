package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.ReceiverSearch.Found;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipelining.Pipeline;
import java.time.OffsetDateTime;
import java.util.List;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/** Correlates messages with Flowable's event subscriptions, and passes them to the application's event consumers. */
final class SubscriptionCorrelation implements Correlation {

    private final Receivers receivers;
    private final ReceiverSearch search;
    private final ExpectedSearches expected;
    private final TriggerChecks checks;
    private final AppConsumers appConsumers;
    private final EventDefinitions definitions;
    private final UniqueStarts uniqueStarts;
    private final LateReplies lateReplies;

    SubscriptionCorrelation(ReceiverSearch search, ExpectedSearches expected) {
        this.expected = expected;
        this.receivers = search.receivers();
        this.search = search;
        this.checks = search.checks();
        this.appConsumers = search.appConsumers();
        this.definitions = search.definitions();
        this.uniqueStarts = new UniqueStarts(receivers);
        this.lateReplies = new LateReplies(receivers.engine(), receivers);
    }

    @Override
    public Trigger findAndLock(PendingMessage pending, InstanceLocks locks, Runnable beforeDelivery) {
        Found found =
                ReceiverSearch.underLocks(locks, () -> findWithCurrentDefinitions(pending, locks), Found::receivers);
        return turn -> turn.isNext() ? trigger(pending, found, locks, turn, beforeDelivery) : new Outcome.NotNext();
    }

    private Outcome trigger(
            PendingMessage pending, Found found, InstanceLocks locks, Turn turn, Runnable beforeDelivery) {
        RegisteredChannel channel = pending.parsed().channel();
        Incoming message = pending.parsed().incoming();
        if (found.rejection() == null && channel.config().claimCheckDelegateExpression() != null) {
            beforeDelivery.run();
            Pipeline.current().forgetReads(); // the claim check is the application's code, and may take long
            long changes = definitions.changes();
            ReadResult withBody = pending.parsed().resultWithBody();
            locks.beginSearch(channel.id(), message);
            found = ReceiverSearch.underLocks(locks, () -> search.find(pending, withBody, locks), Found::receivers);
            if (changes != definitions.changes()) {
                throw new LostRaceException("An event was deployed again while the message was read");
            }
        }
        Outcome rejection = checks.beforeTrigger(channel, found, pending.row(), pending.enteredFor(), turn, locks);
        if (rejection != null) {
            return rejection;
        }
        lateReplies.check(pending, found.receivers());
        return deliver(found, locks, beforeDelivery);
    }

    /**
     * Finds the message's receivers. If there are none, refreshes the event definitions. Searches again if a definition
     * has changed, so that the message is read and checked by the same version of its event.
     */
    private Found findWithCurrentDefinitions(PendingMessage message, InstanceLocks locks) {
        long changes = definitions.changes();
        ReadResult reading = message.parsed().result();
        if (!locks.wereRequested()) {
            expected.learnFrom(message, reading);
        }
        Found found = search.find(message, reading, locks);
        if (found.targets().isEmpty()) {
            definitions.refresh();
            // Called for its side effect: reloads the event definition, which may increment definitions.changes().
            ReadResult unused = message.parsed().result();
        }
        return changes == definitions.changes()
                ? found
                : search.find(message, message.parsed().result(), locks);
    }

    /**
     * Delivers a message's events. Events without a receiver are first offered to the application's event registry
     * consumers; if no such event is handled, the message waits. The remaining events trigger their receivers, and are
     * then passed to the consumers too.
     */
    private Outcome deliver(Found found, InstanceLocks locks, Runnable beforeDelivery) {
        beforeDelivery.run();
        Fanout fanout = new Fanout(receivers, locks, found.targets());
        List<Route> left = fanout.call(() -> found.unclaimed().stream()
                .filter(route -> !appConsumers.handle(route.event))
                .toList());
        boolean delivered = left.size() < found.unclaimed().size();
        if (delivered && !left.isEmpty()) {
            throw new FlowableException(
                    "The app's event consumers have handled a part of this message, and nobody receives event "
                            + left.get(0).event.getEventKey() + " of it. All of it is done or nothing: publish its"
                            + " events one by one");
        } else if (!left.isEmpty()) {
            return left.get(0).noMatch();
        }
        delivered |= fanout.trigger();
        for (Route route :
                found.targets().stream().map(Target::route).distinct().toList()) {
            delivered |= appConsumers.handle(route.event);
        }
        return delivered
                ? new Outcome.Delivered(fanout.triggered())
                : Outcome.undelivered(Reason.UNIQUE_INSTANCE_EXISTS, ErrorText.of(""));
    }

    @Override
    public boolean hasReceiver(PendingMessage older) {
        return reasonToWait(older) == null;
    }

    @Override
    public @Nullable Reason reasonToWait(PendingMessage message) {
        Found found = search.find(message, message.parsed().result(), null);
        Reason rejection = found.rejection() == null ? null : found.rejection().reason();
        if (rejection == Reason.AMBIGUOUS
                || (rejection == null && found.unclaimed().isEmpty())) {
            return null;
        }
        return rejection == Reason.SUSPENDED ? rejection : Reason.NO_MATCH;
    }

    /**
     * Returns whether the message matches an event subscription that was created no later than the given time. Unique
     * starts do not count: they accept a message only after the previous instance has ended, and that end time is not
     * known.
     */
    @Override
    public boolean mayHaveHadReceiverAt(ParsedMessage message, OffsetDateTime time) {
        return message.result() instanceof ReadResult.Events read
                && search.matches(message.channel(), read)
                        .anyMatch(found -> !found.getCreated().toInstant().isAfter(time.toInstant())
                                && !uniqueStarts.isUnique(found));
    }
}
