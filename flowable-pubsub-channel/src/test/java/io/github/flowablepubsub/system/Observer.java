package io.github.flowablepubsub.system;

import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records the state of the inbox and Pub/Sub in the {@link Journal}, checks transient states, and waits for conditions.
 */
final class Observer {
    /** The timeout for conditions that must come true. It is long, so that a loaded machine fails no test. */
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("system.timeout", 45));

    private static final Duration POLL = Duration.ofMillis(30);

    private final Cluster cluster;
    private final Journal journal;
    private final OutcomeInvariant outcomes;
    private final LostLeases lostLeases;

    Observer(Cluster cluster, Journal journal, OutcomeInvariant outcomes) {
        this.cluster = cluster;
        this.journal = journal;
        this.outcomes = outcomes;
        this.lostLeases = new LostLeases(cluster);
    }

    void observe() {
        Map<String, Row> rows = Row.readAll(cluster.database);
        YieldInvariant.check(cluster.database).forEach(journal::report);
        Multiset<String> replays = Row.replays(rows);
        Instant now = Instant.now();
        for (ChannelFacts channel : journal.channels()) {
            Set<String> deadLetters = cluster.server.published(channel.spec.deadLetterTopicName()).stream()
                    .map(message -> message.getAttributesOrThrow(Message.NAME))
                    .collect(Collectors.toSet());
            for (MessageFacts message : channel.messages) {
                if (replays.count(message.id) > message.replays) {
                    message.replayed(replays.count(message.id));
                }
                message.row = rows.get(message.id);
                message.deadLettered = deadLetters.contains(message.message.name());
                if (message.row != null && message.inLaneBy.isAfter(now)) {
                    message.inLaneBy = now;
                }
            }
            outcomes.checkMeanwhile(channel, now);
            lostLeases.expireIfStalled(channel);
        }
    }

    /** Polls the inbox and Pub/Sub until the condition holds. Returns false on timeout. */
    boolean await(Duration timeout, BooleanSupplier condition) {
        Instant end = Instant.now().plus(timeout);
        while (true) {
            boolean lastChance = Instant.now().isAfter(end);
            observe();
            if (condition.getAsBoolean()) {
                return true;
            } else if (lastChance) {
                return false;
            }
            Uninterruptibles.sleepUninterruptibly(POLL);
        }
    }

    /**
     * Waits until {@code check} returns no violations. On timeout, records the last violations in the journal and
     * returns false.
     */
    boolean require(Supplier<List<Violation>> check) {
        List<Violation> found = new ArrayList<>();
        boolean holds = await(TIMEOUT, () -> {
            found.clear();
            found.addAll(check.get());
            return found.isEmpty();
        });
        found.forEach(journal::report);
        return holds;
    }
}
