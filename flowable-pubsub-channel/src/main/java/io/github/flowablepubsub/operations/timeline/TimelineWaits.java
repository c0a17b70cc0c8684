package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Comparators;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.KeyParts;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.Expectation;
import io.github.flowablepubsub.operations.instances.WaitQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the inbox messages that belong to the current and interrupted waits of the instances of one business order. A
 * wait's correlation key may differ from the order's key, as with the number of one parcel. Use within a transaction.
 */
final class TimelineWaits {
    private static final int MAX_KEYS = 500;

    /**
     * The maximum number of messages, per unfinished state, whose correlation keys are hashed and compared with the
     * hash in an event subscription.
     */
    private static final int MAX_COMPARED = 2000;

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final List<WaitingInstance> current;
    private final List<InterruptedWait> interrupted;

    TimelineWaits(
            InboxSession session,
            ChannelRegistry channels,
            List<ActivityHistory> histories,
            Collection<InboxMessage> known) {
        this.session = session;
        this.channels = channels;
        List<String> instances =
                histories.stream().map(history -> history.instance().id()).toList();
        this.current =
                instances.isEmpty() ? List.of() : withKeys(session, new WaitQuery(session, channels, instances), known);
        this.interrupted = histories.stream()
                .flatMap(history -> InterruptedWait.find(session, history).stream())
                .sorted(Comparator.comparing(InterruptedWait::ended))
                .toList();
    }

    /**
     * Returns the waits with their correlation keys. An event subscription stores only a hash of its key. If the
     * instance's variables do not reveal the key, it is taken from a message whose key has the same hash: an
     * unfinished one, or one that the timeline already has.
     */
    private static List<WaitingInstance> withKeys(
            InboxSession session, WaitQuery query, Collection<InboxMessage> known) {
        List<WaitingInstance> waits = query.waiting(TimelineSearch.MAX_ENTRIES).instances();
        Set<String> events = waits.stream()
                .filter(wait -> wait.correlationKey() == null && !wait.nullKey() && !wait.byLookup())
                .map(WaitingInstance::event)
                .collect(Collectors.toSet());
        Map<String, String> keysByHash = new HashMap<>();
        for (Expectation expected : query.expectations()) {
            if (events.contains(expected.event())) {
                Set<String> parameters = expected.point().parameters().keySet();
                Set<String> keys =
                        new HashSet<>(session.progress().unfinishedKeys(Keys.indexed(expected.event()), MAX_COMPARED));
                known.stream()
                        .map(InboxMessage::correlationKey)
                        .filter(Objects::nonNull)
                        .forEach(keys::add);
                for (String key : keys) {
                    KeyParts.hashes(Keys.original(key), parameters).forEach(hash -> keysByHash.put(hash, key));
                }
            }
        }
        if (keysByHash.isEmpty()) {
            return waits;
        }
        List<WaitRow> rows = query.newest(MAX_KEYS);
        Map<String, WaitingInstance> keyed =
                Maps.uniqueIndex(query.describe(rows, keysByHash), WaitingInstance::subscription);
        return waits.stream()
                .map(wait -> keyed.getOrDefault(wait.subscription(), wait))
                .toList();
    }

    /** Returns the current waits, each with its ending timer and its inbox messages. */
    List<WaitingInstance> current(Definitions definitions) {
        EndingTimers timers = new EndingTimers(session.progress(), definitions, current);
        WaitMessages messages = new WaitMessages(session.progress(), channels, current);
        return current.stream()
                .map(wait -> new WaitingInstance(
                        wait.subscription(),
                        wait.instance(),
                        wait.definition(),
                        wait.businessKey(),
                        wait.activity(),
                        wait.event(),
                        wait.channel(),
                        wait.since(),
                        wait.optional(),
                        wait.expectedBy(),
                        wait.overdue(),
                        wait.correlationKey(),
                        wait.activityName(),
                        wait.nullKey(),
                        wait.byLookup(),
                        wait.events(),
                        wait.tenant(),
                        timers.of(wait),
                        messages.of(wait),
                        wait.channels()))
                .toList();
    }

    /**
     * Returns the undelivered messages that have the correlation key and event of a wait. Delivered messages are left
     * out: they are found through their instance, or belong to another order with the same key.
     */
    List<InboxMessage> undeliveredMessages() {
        SetMultimap<String, String> eventsByKey = LinkedHashMultimap.create();
        for (WaitingInstance wait : current) {
            if (wait.correlationKey() != null) {
                eventsByKey.put(wait.correlationKey(), Keys.indexed(wait.event()));
            }
        }
        interrupted.forEach(wait -> wait.keys().forEach(key -> eventsByKey.put(key, Keys.indexed(wait.event()))));
        if (eventsByKey.isEmpty()) {
            return List.of();
        }
        List<String> keys = eventsByKey.keySet().stream().limit(MAX_KEYS).toList();
        return session.progress().undelivered(keys, TimelineSearch.MAX_ENTRIES).stream()
                .filter(message -> eventOf(message) == null
                        || eventsByKey.containsEntry(message.correlationKey(), eventOf(message)))
                .toList();
    }

    /**
     * Returns a timeline entry for each missed message: a message that was published before the matching wait was
     * interrupted, but has not been delivered.
     */
    List<Timeline.Missed> missed(Collection<InboxMessage> messages) {
        return messages.stream()
                .filter(message -> message.state() != MessageState.DONE)
                .flatMap(message -> missed(message, messages).stream())
                .toList();
    }

    private Optional<Timeline.Missed> missed(InboxMessage message, Collection<InboxMessage> all) {
        Instant came =
                Comparators.min(message.publishedAt(), message.receivedAt()).toInstant();
        return interrupted.stream()
                .filter(wait -> Keys.indexed(wait.event()).equals(eventOf(message)) && came.isBefore(wait.ended()))
                .filter(wait -> wait.keys().isEmpty() || wait.keys().contains(message.correlationKey()))
                .filter(wait -> current.stream().noneMatch(twin -> outlasted(twin, wait, message)))
                .filter(wait -> all.stream().noneMatch(other -> wasDeliveredInstead(other, message, wait)))
                .findFirst()
                .map(wait -> new Timeline.Missed(
                        wait.ended(), message.id(), wait.event(), wait.instance(), wait.activity()));
    }

    /** Returns whether a second token waited there for the same message, and still does, as after a token's removal. */
    private static boolean outlasted(WaitingInstance twin, InterruptedWait wait, InboxMessage message) {
        return twin.instance().equals(wait.instance())
                && wait.activity().equals(twin.activity())
                && Objects.equals(twin.correlationKey(), message.correlationKey())
                && twin.since().isBefore(message.receivedAt().toInstant());
    }

    /**
     * Returns whether {@code other} was delivered with the same event and correlation key as {@code message}, so that
     * the wait missed nothing. If {@code other} arrived before the wait began, it may belong to an earlier loop
     * iteration. In that case {@code other} counts only if the wait has several possible keys, because the wait then
     * probably had a different key.
     */
    private static boolean wasDeliveredInstead(InboxMessage other, InboxMessage message, InterruptedWait wait) {
        return other.state() == MessageState.DONE
                && Objects.equals(other.eventKey(), message.eventKey())
                && Objects.equals(other.correlationKey(), message.correlationKey())
                && (wait.keys().size() > 1 || other.receivedAt().toInstant().isAfter(wait.started()));
    }

    /** Returns the name under which a wait subscribes to the message: the event key, or the plain BPMN message name. */
    private @Nullable String eventOf(InboxMessage message) {
        String name = messageName(message);
        return name == null ? message.eventKey() : Keys.indexed(name);
    }

    /**
     * Returns the BPMN message name under which an inbox message is delivered, or null if the message is delivered as
     * an event registry event.
     */
    @Nullable
    String messageName(InboxMessage message) {
        return channels.find(message.channel())
                .map(channel -> channel.config().messageOf(message.eventKey()))
                .orElse(null);
    }
}
