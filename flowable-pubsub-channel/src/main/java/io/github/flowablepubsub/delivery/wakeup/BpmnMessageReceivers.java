package io.github.flowablepubsub.delivery.wakeup;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.store.EngineMapper.BusinessKey;
import io.github.flowablepubsub.store.EngineMapper.Start;
import io.github.flowablepubsub.store.EngineMapper.Subscribed;
import io.github.flowablepubsub.store.EngineMapper.Variable;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the engine's BPMN message subscriptions that waiting inbox rows may match. The lookup keys are derived from the
 * instances' variables and business keys, and from message start events.
 */
final class BpmnMessageReceivers {

    /** The number of BPMN message subscriptions that {@code nextPage} reads at a time. */
    static final int PAGE = 1000;

    /** The maximum number of process instances in one query, which reads all their simple variables. */
    private static final int INSTANCES = 20;

    /** The maximum number of lookup keys in one query for waiting rows. */
    private static final int KEYS = 500;

    /**
     * The initial paging cursor, which sorts before every event subscription id. It is a space because some databases
     * treat an empty string as null.
     */
    private static final String BEGIN = " ";

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private String after = BEGIN;

    BpmnMessageReceivers(InboxTransactions transactions, ChannelRegistry channels) {
        this.transactions = transactions;
        this.channels = channels;
    }

    /** Returns those BPMN message subscriptions of these process instances that may match a waiting inbox row. */
    Set<Subscribed> ofInstances(Collection<String> instances) {
        Set<Subscribed> found = new LinkedHashSet<>();
        for (List<String> some : Iterables.partition(instances, INSTANCES)) {
            found.addAll(awaited(transactions.call(session -> session.engine().variables(some))));
            if (channels.anyFindsByBusinessKey()) {
                found.addAll(awaitedKeys(
                        transactions.call(session -> session.engine().businessKeys(some))));
            }
        }
        return found;
    }

    /** Returns those message start events of these process definitions that may match a waiting inbox row. */
    Set<Subscribed> ofStarts(Collection<String> definitionIds) {
        return definitionIds.isEmpty()
                ? Set.of()
                : starts(transactions.call(session -> session.engine().startsOf(definitionIds)));
    }

    /**
     * Scans the next page of all BPMN message subscriptions, and returns those that may match a waiting inbox row. The
     * call after the last page returns none, and the next call starts over. For the sweep thread only.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    Set<Subscribed> nextPage() {
        Set<String> variables = channels.correlationVariables();
        boolean byBusinessKey = channels.anyFindsByBusinessKey();
        if (variables.isEmpty() && !byBusinessKey) {
            return Set.of();
        }
        String from = after;
        String end = transactions.call(session -> session.engine().messagePageEnd(from, PAGE));
        after = end == null ? BEGIN : end;
        if (end == null) {
            return Set.of();
        }
        Set<Subscribed> found = new LinkedHashSet<>();
        if (!variables.isEmpty()) {
            found.addAll(awaited(transactions.call(session -> session.engine().variablesWithin(from, end, variables))));
        }
        if (byBusinessKey) {
            found.addAll(
                    awaitedKeys(transactions.call(session -> session.engine().businessKeysWithin(from, end))));
        }
        found.addAll(starts(transactions.call(session -> session.engine().startsWithin(from, end))));
        return found;
    }

    /** Returns whether a scan of the BPMN message subscriptions is in progress. */
    boolean hasBegun() {
        return !after.equals(BEGIN);
    }

    private Set<Subscribed> starts(List<Start> starts) {
        return withRows(starts.stream().map(Start::awaiting).toList());
    }

    private Set<Subscribed> awaited(List<Variable> variables) {
        return withRows(variables.stream().map(Variable::awaiting).toList());
    }

    private Set<Subscribed> awaitedKeys(List<BusinessKey> keys) {
        return withRows(keys.stream().map(BusinessKey::awaiting).toList());
    }

    /**
     * Filters BPMN message or event subscriptions down to those that an inbox row may be waiting for. Few candidates
     * remain, because most of an instance's variables are not used for correlation, and most instances subscribe before
     * their message arrives.
     */
    Set<Subscribed> withRows(List<Subscribed> candidates) {
        SetMultimap<String, String> byMessage = LinkedHashMultimap.create();
        candidates.forEach(one -> byMessage.put(one.eventKey(), one.configuration()));
        SetMultimap<String, String> awaited = LinkedHashMultimap.create();
        byMessage.asMap().forEach((name, configurations) -> Iterables.partition(configurations, KEYS)
                .forEach(some -> awaited.putAll(name, mayBeAwaited(name, some))));
        return candidates.stream()
                .filter(one -> awaited.containsEntry(one.eventKey(), one.configuration()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Returns those of the given lookup keys that may match a waiting inbox row. The query reads no more rows than
     * there are keys, because thousands of rows may share one key. If the query reaches that limit, all keys are
     * returned.
     */
    private List<String> mayBeAwaited(String name, List<String> configurations) {
        List<String> found =
                transactions.call(session -> session.engine().awaited(name, configurations, configurations.size()));
        return found.size() < configurations.size() ? found : configurations;
    }
}
