package io.github.flowablepubsub.wakeup;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.store.EngineMapper.MatchKey;
import io.github.flowablepubsub.store.EngineMapper.Start;
import io.github.flowablepubsub.store.EngineMapper.Variable;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** From receivers of plain BPMN messages, as the engine's tables have them, to what the rows that wait for them are known by. */
final class BpmnMessageReceivers {

    /** Message subscriptions that one step of the walk looks at. */
    static final int PAGE = 1000;

    /** Instances in one statement; it reads all their short variables. */
    private static final int INSTANCES = 20;

    /** Keys in one statement. */
    private static final int KEYS = 500;

    /** Before every id, also where an empty text is none. */
    private static final String BEGIN = " ";

    private final InboxTransactions transactions;
    private String after = BEGIN;

    BpmnMessageReceivers(InboxTransactions transactions) {
        this.transactions = transactions;
    }

    /** Of these process instances. */
    Set<MatchKey> ofInstances(Collection<String> instances) {
        Set<MatchKey> found = new LinkedHashSet<>();
        for (List<String> some : Iterables.partition(instances, INSTANCES)) {
            found.addAll(awaited(transactions.call(session -> session.engine().variables(some))));
        }
        return found;
    }

    /** Of the start events of these process definitions. */
    Set<MatchKey> ofStarts(Collection<String> definitionIds) {
        return definitionIds.isEmpty()
                ? Set.of()
                : starts(transactions.call(session -> session.engine().startsOf(definitionIds)));
    }

    /**
     * Of the next page of all message subscriptions that could be delivered to; null when there is none, and the walk begins
     * anew. For the sweeping thread alone.
     *
     * @param variables names of those that count
     */
    @Nullable
    Set<MatchKey> nextPage(Collection<String> variables) {
        String from = after;
        String end = transactions.call(session -> session.engine().messagePageEnd(from, PAGE));
        after = end == null ? BEGIN : end;
        if (end == null) {
            return null;
        }
        Set<MatchKey> found = new LinkedHashSet<>(
                awaited(transactions.call(session -> session.engine().variablesWithin(from, end, variables))));
        found.addAll(starts(transactions.call(session -> session.engine().startsWithin(from, end))));
        return found;
    }

    /** Whether the walk is somewhere between its begin and its end. */
    boolean hasBegun() {
        return !after.equals(BEGIN);
    }

    private Set<MatchKey> starts(List<Start> starts) {
        return withRows(starts.stream().map(Start::awaiting).toList());
    }

    private Set<MatchKey> awaited(List<Variable> variables) {
        return withRows(variables.stream().map(Variable::awaiting).toList());
    }

    /**
     * Those that rows wait for, of events, too. An instance has many variables, and most instances begin to wait before their message
     * comes: few of them are.
     */
    Set<MatchKey> withRows(List<MatchKey> candidates) {
        SetMultimap<String, String> byMessage = LinkedHashMultimap.create();
        candidates.forEach(one -> byMessage.put(one.eventKey(), one.configuration()));
        Set<MatchKey> found = new LinkedHashSet<>();
        byMessage.asMap().forEach((name, configurations) -> {
            for (List<String> some : Iterables.partition(configurations, KEYS)) {
                transactions
                        .call(session -> session.engine().awaited(name, some))
                        .forEach(configuration -> found.add(new MatchKey(name, configuration)));
            }
        });
        return found;
    }
}
