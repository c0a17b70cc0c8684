package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.OlderMessages;
import io.github.flowablepubsub.delivery.correlation.ServedWaits;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.model.timers.Deadline;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.OrderMapper.Search;
import io.github.flowablepubsub.store.TimerMapper.DueTimer;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Searches the inbox for an unfinished message that is meant for a timer's waits, and was published before the timer
 * was due. It compares keys, and neither reads a body nor evaluates an expression. Valid for one transaction.
 */
final class TimelyMessages {

    private final InboxSession session;
    private final OlderMessages older;
    private final DueTimer timer;
    private final Deadline deadline;
    private final OffsetDateTime due;

    TimelyMessages(InboxSession session, OlderMessages older, DueTimer timer, Deadline deadline) {
        this.session = session;
        this.older = older;
        this.timer = timer;
        this.deadline = deadline;
        this.due = timer.due().atOffset(ZoneOffset.UTC);
    }

    /** Returns the hold for such a message of these channels, each of which has the waits that it serves. */
    Optional<Hold> find(List<ServedWaits> served) {
        return ofSubscriptions(served.stream().filter(each -> !each.byLookup()).toList())
                .or(() -> served.stream()
                        .flatMap(each -> (each.byLookup() ? ofLookup(each) : ofWaitsWithoutKey(each)).stream())
                        .findFirst());
    }

    private Optional<Hold> ofSubscriptions(List<ServedWaits> served) {
        if (served.isEmpty()) {
            return Optional.empty();
        }
        Map<ChannelId, Set<String>> waits = served.stream()
                .collect(Collectors.toMap(
                        each -> each.channel().id(),
                        each -> each.waits().stream().map(Token::id).collect(Collectors.toSet())));
        List<String> root = List.of(deadline.root());
        Search search = new Search(
                timer.ofCase() ? List.of() : root,
                timer.ofCase() ? root : List.of(),
                List.of(),
                due,
                0,
                List.of(OlderMessage.Kind.values()),
                List.of(),
                parkedWithin(served));
        return older.find(session, search, channel -> waits.containsKey(channel.id())).stream()
                .filter(message -> message.execution() == null
                        || waits.getOrDefault(message.channel(), Set.of()).contains(message.execution()))
                .min(Comparator.comparing(message -> message.execution() == null))
                .map(message -> message.execution() == null
                        ? new Hold(Cause.BACKLOG, message.channel(), null) // until its key is filled in
                        : hold(message.channel(), message.row(), message.state()));
    }

    /**
     * Returns how recently a parked message must have been received, in microseconds. An older one would have expired
     * before the timer began, so it is meant for an earlier wait.
     */
    private long parkedWithin(List<ServedWaits> served) {
        Duration timeToLive = served.stream()
                .flatMap(each -> policies(each.channel().config()))
                .map(policy -> policy.buffer().timeToLive())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        Instant now = CommandContextUtil.getProcessEngineConfiguration()
                .getClock()
                .getCurrentTime()
                .toInstant();
        return TimeUnit.MICROSECONDS.convert(
                Duration.between(deadline.began(), now).plus(timeToLive));
    }

    private static Stream<ChannelPolicy> policies(ChannelConfig config) {
        return Stream.concat(Stream.of(config.policy()), config.policy().events().values().stream());
    }

    /** Such a wait takes every message of its event. */
    private Optional<Hold> ofWaitsWithoutKey(ServedWaits served) {
        RegisteredChannel channel = served.channel();
        if (channel.config().correlation() != null) {
            return Optional.empty();
        }
        return served.waits().stream()
                .filter(wait -> wait.configuration() == null)
                .collect(Collectors.toMap(Token::eventType, wait -> wait, (one, other) -> one))
                .values()
                .stream()
                .flatMap(wait -> Stream.ofNullable(session.timers()
                        .openOfEvent(
                                channel.id(),
                                Keys.indexed(Objects.requireNonNull(wait.eventType())),
                                tenant(wait),
                                due)))
                .findFirst()
                .map(row -> hold(channel.id(), row, MessageState.OPEN));
    }

    /**
     * An early message of a look-up is offered at least once in {@code maxDelay}. If its next offer is later than that
     * after the due date, the look-up has declined it at this wait.
     */
    private Optional<Hold> ofLookup(ServedWaits served) {
        RegisteredChannel channel = served.channel();
        return LookupKeys.byEvent(served, session).entrySet().stream()
                .flatMap(keys -> Stream.ofNullable(session.timers()
                        .unfinishedWithKey(
                                channel.id(),
                                Keys.indexed(keys.getKey()),
                                keys.getValue(),
                                tenant(served.waits().get(0)),
                                due,
                                due.plus(channel.config()
                                        .policy(keys.getKey())
                                        .retry()
                                        .maxDelay()),
                                parkedWithin(List.of(served)))))
                .findFirst()
                .map(message -> hold(channel.id(), message.row(), message.state()));
    }

    /** Returns null if the wait takes the messages of all tenants. */
    private static @Nullable String tenant(Token wait) {
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
        boolean shared = registry.isFallbackToDefaultTenant()
                && wait.tenant()
                        .equals(registry.getDefaultTenantProvider()
                                .getDefaultTenant(wait.tenant(), ScopeTypes.EVENT_REGISTRY, wait.eventType()));
        return shared ? null : wait.tenant();
    }

    private static Hold hold(ChannelId channel, long row, MessageState state) {
        return new Hold(state == MessageState.PARKED ? Cause.PARKED : Cause.MESSAGE, channel, row);
    }
}
