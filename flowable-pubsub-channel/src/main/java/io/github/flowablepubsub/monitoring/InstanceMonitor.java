package io.github.flowablepubsub.monitoring;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.instances.FailedJobGroups;
import io.github.flowablepubsub.instances.PendingJobQuery;
import io.github.flowablepubsub.instances.SendQuery;
import io.github.flowablepubsub.instances.WaitGroups;
import io.github.flowablepubsub.instances.WaitQuery;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks periodically for overdue instances, unsent events, failed or pending jobs, and stranded instances.
 * Reports instances that have become overdue or stranded, and jobs that have become late.
 */
@Internal
public final class InstanceMonitor {
    /** Applications may filter on this name. */
    private static final Logger log = LoggerFactory.getLogger("io.github.flowablepubsub.instances.InstanceMonitor");

    /**
     * The maximum number of overdue instances that are reported to inbox listeners: half the capacity of the listeners'
     * event queue. Further overdue instances are only counted.
     */
    private static final int MAX_TRACKED = 5000;

    private static final int MAX_LINES = 20;

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final EventPublisher events;
    private final PendingJobMonitor pendingJobs;
    private final StrandedMonitor stranded;
    private Set<String> reported = Set.of();
    private volatile InstanceStatus status = new InstanceStatus(Map.of(), List.of());

    public InstanceMonitor(InboxTransactions transactions, ChannelRegistry channels, EventPublisher events) {
        this.transactions = transactions;
        this.channels = channels;
        this.events = events;
        this.pendingJobs = new PendingJobMonitor(transactions, channels, MAX_LINES);
        this.stranded = new StrandedMonitor(transactions, channels, MAX_LINES);
    }

    /** Returns a query that knows how long the jobs of the last check have been due. */
    public PendingJobQuery pendingJobs(InboxSession session) {
        return new PendingJobQuery(session, channels, pendingJobs.knownSince());
    }

    /** Returns the result of the last check. Never blocks. */
    public InstanceStatus status() {
        return status;
    }

    /**
     * The result of one check for overdue instances.
     *
     * @param tracked ids of the newest overdue event subscriptions
     * @param fresh the tracked waits that have not been reported yet
     */
    private record Overdue(Map<String, Long> byChannel, Set<String> tracked, List<WaitingInstance> fresh) {
        static final Overdue NONE = new Overdue(Map.of(), Set.of(), List.of());
    }

    public synchronized void check() {
        Overdue overdue = WaitQuery.anyLimit(channels) ? transactions.call(this::findOverdue) : Overdue.NONE;
        reported = overdue.tracked();
        report(overdue.fresh());
        Map<String, Long> counts = new TreeMap<>(overdue.byChannel());
        channels.all().forEach(channel -> counts.putIfAbsent(channel.id().key(), 0L));
        InstanceStatus.JobBacklog backlog = pendingJobs.check();
        status = transactions.call(session -> {
            SendQuery sends = new SendQuery(session);
            StrandedMonitor.Result found = stranded.last();
            return new InstanceStatus(
                    counts,
                    sends.find(null, null, 0).channels(),
                    sends.pendingAges(),
                    new FailedJobGroups(session, channels).counts(),
                    WaitGroups.notCounted(channels),
                    backlog,
                    found.ids().size(),
                    found.check());
        });
    }

    /** Counts the stranded instances, which reads all executions. The next {@link #check} publishes the count. */
    public long checkStranded() {
        stranded.check();
        return stranded.last().ids().size();
    }

    private Overdue findOverdue(InboxSession session) {
        WaitQuery query = new WaitQuery(session, channels, null, Waits.Filter.OVERDUE);
        List<WaitRow> rows = query.newest(MAX_TRACKED);
        return new Overdue(
                query.instancesByChannel(),
                rows.stream().map(WaitRow::id).collect(Collectors.toSet()),
                query.describe(
                        rows.stream()
                                .filter(row -> !reported.contains(row.id()))
                                .toList(),
                        Map.of()));
    }

    private void report(List<WaitingInstance> fresh) {
        fresh.stream()
                .limit(MAX_LINES)
                .forEach(each -> log.warn(
                        "Instance overdue: {}{} has been waiting at {} for {}{} since {}, expected by {}. Search for it in the console, and check the publisher",
                        each.instance(),
                        keys(each),
                        each.activity(),
                        Texts.printable(each.event()),
                        each.channel().isEmpty() ? "" : " of channel " + each.channel(),
                        each.since(),
                        each.expectedBy()));
        if (fresh.size() > MAX_LINES) {
            log.warn("{} more waits have become overdue; the console lists them", fresh.size() - MAX_LINES);
        }
        fresh.forEach(each -> events.publish(new InboxEvent.Overdue(each)));
    }

    private static String keys(WaitingInstance waiting) {
        StringJoiner keys = new StringJoiner(", ", " (", ")").setEmptyValue("");
        if (waiting.correlationKey() != null) {
            keys.add("key " + Texts.printable(waiting.correlationKey()));
        }
        if (waiting.businessKey() != null) {
            keys.add("business key " + Texts.printable(waiting.businessKey()));
        }
        return keys.toString();
    }
}
