package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Answers which event subscriptions would receive a message, or why none would. It changes nothing, takes no lock, and
 * calls no look-up.
 */
@Internal
public final class ReceiverQueries {

    private final Receivers receivers;
    private final ReceiverSearch search;
    private final MessageReader reader;

    ReceiverQueries(ReceiverSearch search, MessageReader reader) {
        this.receivers = search.receivers();
        this.search = search;
        this.reader = reader;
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
        return new NoMatchDiagnosis(receivers)
                .describe(session, message, found, channel.config().hasLookup());
    }

    /**
     * Returns why a parsed message could not be delivered now; null if it could, or if only a look-up can tell.
     *
     * @param wait the wait for which an operator enters the message; null if there is none
     */
    public @Nullable Undelivered rejection(RegisteredChannel channel, ReadResult reading, @Nullable EnteredFor wait) {
        if (!(reading instanceof ReadResult.Events events)) {
            return search.peek(channel, reading, wait).rejection();
        } else if (channel.config().hasLookup()) {
            return null;
        }
        try {
            return search.checks().beforeTrigger(channel, search.peek(channel, reading, wait), null, wait, null, null);
        } catch (RuntimeException e) {
            String problem = explain(e, channel, events.events());
            return Outcome.undelivered(Reason.UNREADABLE, ErrorText.of(problem));
        }
    }

    /** Says why the model of a receiver can't be read, among the first ones of each event; empty if all can. */
    public Optional<String> unreadableReceiver(RegisteredChannel channel, List<EventInstance> events, long limit) {
        return events.stream()
                .flatMap(event -> candidates(channel, event).stream().limit(limit))
                .flatMap(receiver -> receivers.whyUnreadable(receiver).stream())
                .findFirst();
    }

    private List<EventSubscription> candidates(RegisteredChannel channel, EventInstance event) {
        if (channel.config().hasLookup()) {
            return List.of();
        }
        Route route = search.route(event, channel.config());
        return route.validationError() == null ? route.candidates() : List.of();
    }

    /** Names the unreadable model that has failed a search, or else rethrows the failure. */
    private String explain(RuntimeException failure, RegisteredChannel channel, List<EventInstance> events) {
        if (DatabaseFailures.isDatabasesFault(failure)) {
            throw failure;
        }
        return unreadableReceiver(channel, events, Long.MAX_VALUE).orElseThrow(() -> failure);
    }

    /** Returns whether a message matches any event subscription now. */
    public boolean matchesAny(RegisteredChannel channel, ReadResult.Events reading) {
        return search.matches(channel, reading).findAny().isPresent();
    }

    /** Returns whether a message currently matches the event subscription of the given wait. */
    public boolean reaches(RegisteredChannel channel, ReadResult.Events reading, EnteredFor wait) {
        return search.matches(channel, reading).anyMatch(wait::is);
    }

    /**
     * Returns another wait that an entered broadcast would reach, although that wait has had a message before.
     *
     * @param anyDelivered whether a message with this event and key was delivered, which must do for a case
     */
    public Optional<Subscription> answeredBefore(
            RegisteredChannel channel, ReadResult.Events reading, EnteredFor wait, BooleanSupplier anyDelivered) {
        AnsweredWaits answered = new AnsweredWaits(receivers.engine().getRuntimeService());
        Set<List<String>> checked = new HashSet<>();
        return reading.events().stream()
                .filter(event -> channel.config().isBroadcast(event.getEventKey()))
                .flatMap(event -> search
                        .select(search.matches(channel, event), channel.config().policy(event.getEventKey()), wait)
                        .chosen()
                        .stream())
                .filter(other ->
                        !wait.is(other) && checked.add(Arrays.asList(Receivers.instance(other), other.getActivityId())))
                .filter(other ->
                        other.getProcessInstanceId() == null ? anyDelivered.getAsBoolean() : answered.include(other))
                .findFirst()
                .map(receivers::details);
    }

    /**
     * Returns the event subscriptions that match an event now, start events included. If an operator entered the
     * message for a wait, returns only the subscriptions that would receive the message or make it ambiguous, and
     * lists that wait first.
     */
    public Matches matching(RegisteredChannel channel, EventInstance event, @Nullable EnteredFor wait, int limit) {
        List<EventSubscription> matches;
        try {
            matches = search.matches(channel, event);
        } catch (RuntimeException e) {
            var unused = explain(e, channel, List.of(event));
            matches = candidates(channel, event);
        }
        if (wait != null) {
            ReceiverSelection choice = search.select(matches, channel.config().policy(event.getEventKey()), wait);
            matches = (choice.ambiguous().isEmpty() ? choice.chosen() : choice.ambiguous())
                    .stream()
                            .sorted(Comparator.comparing(match -> !wait.is(match)))
                            .toList();
        }
        return new Matches(matches.stream().limit(limit).map(receivers::details).toList(), matches.size());
    }

    /** The first matching event subscriptions, and the number of all. */
    public record Matches(List<Subscription> listed, int count) {}
}
