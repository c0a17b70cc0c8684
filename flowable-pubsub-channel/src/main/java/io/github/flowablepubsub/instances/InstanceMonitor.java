package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks periodically for overdue instances and unsent events, and reports instances that have become overdue. */
@Internal
public final class InstanceMonitor {
    private static final Logger log = LoggerFactory.getLogger(InstanceMonitor.class);

    /** The most overdue instances that get an event: half of the listeners' queue. Further ones are only counted. */
    private static final int MAX_TRACKED = 5000;

    private static final int MAX_LINES = 20;

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final EventPublisher events;
    private Set<String> reported = Set.of();
    private volatile InstanceStatus status = new InstanceStatus(Map.of(), List.of());

    public InstanceMonitor(InboxTransactions transactions, ChannelRegistry channels, EventPublisher events) {
        this.transactions = transactions;
        this.channels = channels;
        this.events = events;
    }

    /** Returns the result of the last check. Never blocks. */
    public InstanceStatus status() {
        return status;
    }

    public synchronized void check() {
        Waits overdue = WaitQuery.NONE;
        if (WaitQuery.anyLimit(channels)) {
            overdue = transactions.call(session -> new WaitQuery(session, channels, null).overdue(true, MAX_TRACKED));
        }
        report(overdue);
        Map<String, Long> counts = new TreeMap<>(overdue.byChannel());
        channels.all().forEach(channel -> counts.putIfAbsent(channel.id().key(), 0L));
        status = new InstanceStatus(
                counts,
                transactions
                        .call(session -> new SendQuery(session).find(null, null, 0))
                        .channels());
    }

    private void report(Waits overdue) {
        List<WaitingInstance> fresh = overdue.instances().stream()
                .filter(each -> !reported.contains(each.subscription()))
                .toList();
        reported =
                overdue.instances().stream().map(WaitingInstance::subscription).collect(Collectors.toSet());
        fresh.stream()
                .limit(MAX_LINES)
                .forEach(each -> log.warn(
                        "Instance overdue: {} (business key {}) has been waiting at {} for {} of channel {} since {}, expected by {}. Search for it in the console, and check the publisher",
                        each.instance(),
                        Texts.printable(Objects.requireNonNullElse(each.businessKey(), "none")),
                        each.activity(),
                        Texts.printable(each.event()),
                        each.channel(),
                        each.since(),
                        each.expectedBy()));
        if (fresh.size() > MAX_LINES) {
            log.warn(
                    "{} more instances are overdue, {} in all; the console lists them",
                    fresh.size() - MAX_LINES,
                    overdue.total());
        }
        fresh.forEach(each -> events.publish(new InboxEvent.Overdue(each)));
    }
}
