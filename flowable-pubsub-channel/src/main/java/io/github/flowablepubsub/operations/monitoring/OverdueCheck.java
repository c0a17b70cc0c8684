package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.operations.instances.WaitGroups;
import io.github.flowablepubsub.operations.instances.WaitQuery;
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

/** Counts the overdue instances, and reports each new overdue wait to the log and the listeners. */
final class OverdueCheck implements Check<OverdueCheck.Result> {
    private static final Logger log = LoggerFactory.getLogger(OverdueCheck.class);

    /**
     * The maximum number of overdue instances that are reported to inbox listeners: half the capacity of the listeners'
     * event queue. Further overdue instances are only counted.
     */
    private static final int MAX_TRACKED = 5000;

    /**
     * The overdue instances of each channel.
     *
     * @param notCounted the channels whose overdue instances can't be known
     */
    record Result(Map<String, Long> byChannel, List<String> notCounted) {
        static final Result NONE = new Result(Map.of(), List.of());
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

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final EventPublisher events;

    OverdueCheck(InboxTransactions transactions, ChannelRegistry channels, EventPublisher events) {
        this.transactions = transactions;
        this.channels = channels;
        this.events = events;
    }

    @Override
    public Findings<Result> run(Set<String> reported) {
        Overdue overdue =
                channels.all().isEmpty() ? Overdue.NONE : transactions.call(session -> find(session, reported));
        report(overdue.fresh());
        Map<String, Long> counts = new TreeMap<>(overdue.byChannel());
        channels.all().forEach(channel -> counts.putIfAbsent(channel.id().key(), 0L));
        return new Findings<>(new Result(counts, WaitGroups.notCounted(channels)), overdue.tracked());
    }

    private Overdue find(InboxSession session, Set<String> reported) {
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
                .limit(MAX_NAMED)
                .forEach(each -> log.warn(
                        "Instance overdue: {}{} has been waiting at {} for {}{} since {}, {}",
                        each.instance(),
                        keys(each),
                        each.activity(),
                        Texts.printable(each.event()),
                        each.channel().isEmpty() ? "" : " of channel " + each.channel(),
                        each.since(),
                        each.nullKey()
                                ? "with a null key that no message matches. See docs/model-check.md#null-keys-at-run-time"
                                : "expected by " + each.expectedBy()
                                        + ". Search for it in the console, and check the publisher"));
        if (fresh.size() > MAX_NAMED) {
            log.warn("{} more waits have become overdue; the console lists them", fresh.size() - MAX_NAMED);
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
