package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.InstanceMapper.WaitGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The event and channel that a group of event subscriptions waits for, and the time after which the wait is overdue.
 *
 * @param channel key of the likeliest channel to deliver the event; empty if several are equally likely
 * @param channelKeys the keys of all channels that may deliver the event
 * @param events one event key, the name of one plain BPMN message, or the events that {@code awaitedAt} lists
 * @param within the time limit; null if the wait never becomes overdue
 * @param target for a plain BPMN message, where the instance keeps its correlation key; null for an event registry
 *     event
 */
@Internal
public record Expectation(
        WaitPoint point,
        String channel,
        List<String> channelKeys,
        List<String> events,
        @Nullable Duration within,
        @Nullable BpmnMessageTarget target) {

    /**
     * A channel that can produce the awaited event.
     *
     * @param ofEvent whether the event has its own {@code expectWithin}
     * @param dedicated whether the channel names this event, as opposed to detecting any event
     */
    private record Source(
            RegisteredChannel channel,
            String eventKey,
            @Nullable Duration within,
            boolean ofEvent,
            boolean dedicated) {}

    private static final Comparator<Source> MOST_SPECIFIC_FIRST = Comparator.comparing(Source::ofEvent)
            .thenComparing(Source::dedicated)
            .reversed();

    /**
     * Returns the channel and time limit that apply to a wait, or empty if no channel can produce the awaited event.
     * Prefers a channel with an {@code expectWithin} for that event, then a channel whose file names the event.
     *
     * @param recentEvents returns the keys of the events that a channel has received lately
     */
    static Optional<Expectation> find(
            Collection<RegisteredChannel> channels, WaitPoint point, Function<ChannelId, Set<String>> recentEvents) {
        List<Source> sources = channels.stream()
                .flatMap(channel -> sourcesOn(channel, point))
                .sorted(MOST_SPECIFIC_FIRST.thenComparing(
                        Source::within, Comparator.nullsLast(Comparator.naturalOrder())))
                .toList();
        if (sources.isEmpty()) {
            return Optional.empty();
        }
        Source first = sources.get(0);
        List<Source> equals = sources.stream()
                .filter(source -> MOST_SPECIFIC_FIRST.compare(source, first) == 0)
                .toList();
        String channel = onlyChannel(equals)
                .or(() -> onlyChannel(equals.stream()
                        .filter(source ->
                                recentEvents.apply(source.channel().id()).contains(source.eventKey()))
                        .toList()))
                .orElse("");
        var target = first.channel().config().correlation();
        List<String> events = point.isOfLookup()
                ? eventsOfLookups(channels, point)
                : List.of(Objects.requireNonNull(
                        target == null
                                ? point.group().eventType()
                                : point.group().messageName()));
        return Optional.of(new Expectation(point, channel, keysOf(sources), events, first.within(), target));
    }

    /** Returns the events that the channels list for an activity. */
    private static List<String> eventsOfLookups(Collection<RegisteredChannel> channels, WaitPoint point) {
        return channels.stream()
                .sorted(Comparator.comparing(channel -> channel.id().key()))
                .flatMap(channel -> eventsFor(channel, point).stream())
                .distinct()
                .toList();
    }

    /** Returns the events as one text, as in {@code accepted or rejected}. */
    public String event() {
        return String.join(" or ", events);
    }

    /** Returns the id of the group of event subscriptions that this expectation applies to. */
    String id() {
        return point.group().id();
    }

    /** Returns the channels that may deliver the awaited event, the likeliest first. */
    List<RegisteredChannel> sources(Collection<RegisteredChannel> channels) {
        return channels.stream()
                .flatMap(each -> sourcesOn(each, point))
                .sorted(Comparator.comparing(
                                (Source source) -> !source.channel().id().key().equals(channel))
                        .thenComparing(MOST_SPECIFIC_FIRST)
                        .thenComparing(source -> source.channel().id().key()))
                .map(Source::channel)
                .distinct()
                .toList();
    }

    private static Optional<String> onlyChannel(List<Source> sources) {
        List<String> keys = keysOf(sources);
        return keys.size() == 1 ? Optional.of(keys.get(0)) : Optional.empty();
    }

    private static List<String> keysOf(List<Source> sources) {
        return sources.stream()
                .map(source -> source.channel().id().key())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns a {@link Source} for each of the channel's events that can trigger the waiting activity. */
    private static Stream<Source> sourcesOn(RegisteredChannel channel, WaitPoint point) {
        return eventsFor(channel, point).stream().map(event -> source(channel, point, event));
    }

    private static List<String> eventsFor(RegisteredChannel channel, WaitPoint point) {
        ChannelConfig config = channel.config();
        WaitGroup wait = point.group();
        String message = wait.messageName();
        if (point.isOfLookup()) {
            return channel.isMeantFor(wait.tenantId()) ? config.eventsAwaitedAt(point.activity()) : List.of();
        } else if (!channel.coverage().servesWait(wait.tenantId(), wait.eventType(), message, point::process)) {
            return List.of();
        }
        return message == null || config.correlation() == null
                ? List.of(wait.eventType())
                : config.eventsOfMessage(message, Objects.requireNonNullElse(config.fixedEvent(), message));
    }

    private static Source source(RegisteredChannel channel, WaitPoint point, String eventKey) {
        ChannelConfig config = channel.config();
        ChannelPolicy eventPolicy = config.policy().events().get(Keys.indexed(eventKey));
        Duration within = eventPolicy == null ? null : eventPolicy.expectWithin();
        boolean ofEvent = within != null;
        if (!ofEvent && !point.isOptional()) {
            within = config.policy().expectWithin();
        }
        if (Duration.ZERO.equals(within)) {
            within = null;
        }
        boolean dedicated = point.isOfLookup() || config.namesEvent(eventKey);
        return new Source(channel, Keys.indexed(eventKey), within, ofEvent, dedicated);
    }
}
