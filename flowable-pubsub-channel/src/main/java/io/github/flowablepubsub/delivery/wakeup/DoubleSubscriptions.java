package io.github.flowablepubsub.delivery.wakeup;

import com.google.common.base.Strings;
import com.google.common.cache.CacheBuilder;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.InboxEvent.DoubleSubscription;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.EngineMapper.MatchKey;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a second event subscription with the same event and correlation key is committed. The pair would make the
 * next message ambiguous, perhaps months later. If both subscriptions commit concurrently, the check after the later
 * commit sees both. Confined to one thread.
 */
@Internal
public final class DoubleSubscriptions {

    private static final Logger log = LoggerFactory.getLogger(DoubleSubscriptions.class);

    /** The maximum number of event subscriptions that are read and reported for one correlation key. */
    private static final int MAX_TWINS = 20;

    /**
     * How many reported correlation keys are remembered, so that a pair of event subscriptions is not reported twice. A
     * small cache is enough, because both subscriptions of a pair are checked within moments.
     */
    private static final int REMEMBERED = 1_000;

    /**
     * Identifies event subscriptions that compete for one message. The {@code definition} is empty if the policy allows
     * only one receiver across all definitions.
     */
    private record Group(String eventKey, String configuration, String definition, String tenantId) {}

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final EventPublisher events;
    private final Map<Group, Set<String>> reported = CacheBuilder.newBuilder()
            .maximumSize(REMEMBERED)
            .<Group, Set<String>>build()
            .asMap();

    public DoubleSubscriptions(InboxTransactions transactions, ChannelRegistry channels, EventPublisher events) {
        this.transactions = transactions;
        this.channels = channels;
        this.events = events;
    }

    /**
     * Reports each newly committed event subscription that has the same event and correlation key as another
     * subscription.
     *
     * @throws RuntimeException if the database is unavailable; the caller should retry
     */
    void check(List<MatchKey> subscriptions) {
        subscriptions.stream()
                .filter(subscription -> !subscription.configuration().equals(MatchKeys.ANY))
                .collect(Collectors.groupingBy(
                        MatchKey::eventKey, Collectors.mapping(MatchKey::configuration, Collectors.toSet())))
                .forEach(this::check);
    }

    private void check(String eventKey, Set<String> configurations) {
        try {
            List<RegisteredChannel> sources = channels.all().stream()
                    .filter(channel -> channel.config().mayBring(eventKey))
                    .toList();
            if (!sources.stream().allMatch(channel -> channel.config().isBroadcast(eventKey))) {
                transactions
                        .call(session -> session.engine().shared(eventKey, configurations))
                        .forEach(configuration -> check(eventKey, configuration, sources));
            }
        } catch (RuntimeException e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            }
            log.warn(
                    "Can't check whether another subscription has the same event {} and correlation; a second one would not"
                            + " be reported: {}",
                    Texts.printable(eventKey),
                    DatabaseFailures.summary(e));
        }
    }

    /**
     * Returns whether the channels that name this event all allow any number of receivers. A channel that detects its
     * events could bring any event, so its default does not count against theirs.
     */
    private static boolean isDeclaredForAll(String eventKey, List<ChannelConfig> sources) {
        List<ChannelConfig> naming = sources.stream()
                .filter(channel -> channel.namesEvent(eventKey)
                        || channel.policy().events().containsKey(Keys.indexed(eventKey)))
                .toList();
        return !naming.isEmpty() && naming.stream().allMatch(channel -> channel.isBroadcast(eventKey));
    }

    private void check(String eventKey, String configuration, List<RegisteredChannel> sources) {
        transactions.call(session -> session.engine().twins(eventKey, configuration, MAX_TWINS)).stream()
                .filter(twin -> twin.eventKey().equals(eventKey)) // the column's collation may ignore case
                .collect(Collectors.groupingBy(twin -> Strings.nullToEmpty(twin.tenantId())))
                .forEach((tenant, twins) -> {
                    Cardinality allowed = allowed(eventKey, reaching(tenant, sources));
                    if (allowed != Cardinality.ALL) {
                        boolean one = allowed == Cardinality.ONE;
                        twins.stream()
                                .collect(Collectors.groupingBy(twin -> new Group(
                                        eventKey, twin.configuration(), one ? "" : twin.definition(), tenant)))
                                .forEach(this::report);
                    }
                });
    }

    /** Returns the channels whose messages may reach a tenant. */
    private static List<ChannelConfig> reaching(String tenant, List<RegisteredChannel> sources) {
        return sources.stream()
                .filter(channel -> channel.fixedTenant() == null || tenant.equals(channel.fixedTenant()))
                .map(RegisteredChannel::config)
                .toList();
    }

    /** Returns the strictest cardinality that these channels apply to an event. */
    private static Cardinality allowed(String eventKey, List<ChannelConfig> sources) {
        if (isDeclaredForAll(eventKey, sources)) {
            return Cardinality.ALL;
        }
        Set<Cardinality> applied = sources.stream()
                .map(channel -> channel.policy(eventKey).cardinality())
                .collect(Collectors.toSet());
        return Stream.of(Cardinality.ONE, Cardinality.ONE_PER_DEFINITION)
                .filter(applied::contains)
                .findFirst()
                .orElse(Cardinality.ALL);
    }

    private void report(Group group, List<Subscription> twins) {
        Set<String> ids = twins.stream().map(Subscription::id).collect(Collectors.toSet());
        if (twins.size() < 2 || reported.getOrDefault(group, Set.of()).containsAll(ids)) {
            return;
        }
        reported.put(group, ids);
        log.warn(
                "{} subscriptions have the same event {} and correlation (configuration {}): {}. Channels allow one receiver{}:"
                        + " the next message for them will be parked as AMBIGUOUS, or nacked with afterCorrelation, and none"
                        + " of them gets it. Remove all but one (double token, second instance of one key) before it comes",
                twins.size() == MAX_TWINS ? "At least " + MAX_TWINS : twins.size(),
                Texts.printable(group.eventKey()),
                group.configuration(),
                twins.stream().map(Subscription::describe).collect(Collectors.joining("; ")),
                group.definition().isEmpty() ? "" : " of a definition");
        events.publish(new DoubleSubscription(group.eventKey(), twins));
    }
}
