package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.ModelPlace;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.flowable.bpmn.model.AdhocSubProcess;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.ParallelGateway;
import org.flowable.bpmn.model.SubProcess;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stranded process instances, within a transaction: in their process or in a sub-process, no token is left, or
 * all tokens wait at parallel joins. Flowable leaves no token if two transactions end the last two branches at once. A
 * join waits for ever if one of its branches has ended elsewhere.
 */
@Internal
public final class StrandedQuery {
    /** Applications may filter on this name. */
    private static final int MAX_SCOPES = 10_000;

    private StrandedQuery() {}

    /**
     * Returns the stranded scopes whose process uses a Pub/Sub channel, newest first. If the scopes of
     * other processes use up the limit, the search is repeated without those processes.
     */
    public static List<StrandedScope> monitored(InboxSession session, ChannelRegistry channels) {
        PubSubProcesses processes = new PubSubProcesses(channels, new SendQuery(session));
        Predicate<StrandedScope> isMonitored = scope -> processes.include(scope.definition(), scope.root());
        Set<String> skipped = new HashSet<>();
        while (true) {
            List<StrandedScope> scopes = find(session, null, skipped);
            List<String> others = scopes.stream()
                    .filter(isMonitored.negate())
                    .map(StrandedScope::group)
                    .toList();
            if (scopes.size() < MAX_SCOPES || !skipped.addAll(others)) {
                return scopes.stream().filter(isMonitored).toList();
            }
        }
    }

    /** Returns one scope of each of the given instances that is stranded. */
    public static List<StrandedScope> among(InboxSession session, Collection<String> instances) {
        return instances.isEmpty() ? List.of() : onePerInstance(find(session, instances, Set.of()));
    }

    /** Returns the execution ids of an instance's scopes that have no token at all. */
    public static List<String> withoutToken(InboxSession session, String instance) {
        return find(session, List.of(instance), Set.of()).stream()
                .filter(scope -> scope.join() == null)
                .map(StrandedScope::id)
                .toList();
    }

    /** Returns the joins of those scopes that wait at one, by instance. */
    public static Map<String, String> joinsOf(List<StrandedScope> scopes) {
        Map<String, String> joins = new HashMap<>();
        for (StrandedScope scope : scopes) {
            if (scope.join() != null) {
                joins.put(scope.instance(), scope.join());
            }
        }
        return joins;
    }

    /** Keeps the first scope of each instance. */
    public static List<StrandedScope> onePerInstance(List<StrandedScope> scopes) {
        Map<String, StrandedScope> first = new LinkedHashMap<>();
        scopes.forEach(scope -> first.putIfAbsent(scope.instance(), scope));
        return List.copyOf(first.values());
    }

    /** Only the model tells a sub-process's tokens from its boundary events: both are child executions. */
    private static List<StrandedScope> find(
            InboxSession session, @Nullable Collection<String> instances, Set<String> skipped) {
        Definitions definitions = new Definitions();
        List<String> subProcesses = new ArrayList<>();
        List<String> boundaryEvents = new ArrayList<>();
        List<String> joins = new ArrayList<>();
        for (ModelPlace row : session.progress().subProcessesAndInactivePlaces(instances)) {
            FlowElement element =
                    definitions.element(row.definition(), row.activity()).orElse(null);
            String key = row.definition() + "|" + row.activity();
            // An ad-hoc sub-process is empty until someone chooses an activity.
            if (element instanceof SubProcess subProcess && !(element instanceof AdhocSubProcess)) {
                subProcesses.add(key);
                subProcess.getBoundaryEvents().forEach(event -> boundaryEvents.add(key + "|" + event.getId()));
            } else if (element instanceof ParallelGateway) {
                joins.add(key);
            }
        }
        return session.progress()
                .strandedScopes(
                        instances, skipped, subProcesses, boundaryEvents, joins, Definitions.hasCases(), MAX_SCOPES);
    }
}
