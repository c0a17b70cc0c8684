package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.EmptyScope;
import io.github.flowablepubsub.store.ProgressMapper.SubProcessRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.flowable.bpmn.exceptions.XMLException;
import org.flowable.bpmn.model.AdhocSubProcess;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the running process instances that have no token left in their process or in a sub-process, within a
 * transaction. Flowable leaves such a scope behind if two transactions end its last two branches at once.
 */
final class EmptyScopeQuery {
    private static final Logger log = LoggerFactory.getLogger(EmptyScopeQuery.class);

    private static final int MAX_SCOPES = 10_000;

    private EmptyScopeQuery() {}

    /** Returns the ids of those instances whose process uses a Pub/Sub channel, newest first. */
    static List<String> monitored(InboxSession session, ChannelRegistry channels) {
        PubSubProcesses processes = new PubSubProcesses(channels, new SendQuery(session));
        return find(session, null).stream()
                .filter(scope -> processes.include(scope.definition(), scope.root()))
                .map(EmptyScope::instance)
                .distinct()
                .toList();
    }

    /** Returns those of the given instances that have no token. */
    static List<String> among(InboxSession session, Collection<String> instances) {
        return instances.isEmpty()
                ? List.of()
                : find(session, instances).stream()
                        .map(EmptyScope::instance)
                        .distinct()
                        .toList();
    }

    /** Only the model tells a sub-process's tokens from its boundary events: both are child executions. */
    private static List<EmptyScope> find(InboxSession session, @Nullable Collection<String> instances) {
        Definitions definitions = new Definitions();
        List<String> subProcesses = new ArrayList<>();
        List<String> boundaryEvents = new ArrayList<>();
        for (SubProcessRow row : session.progress().runningSubProcesses(instances)) {
            FlowElement element = elementOf(row, definitions);
            // An ad-hoc sub-process is empty until someone chooses an activity.
            if (element instanceof SubProcess subProcess && !(element instanceof AdhocSubProcess)) {
                String key = row.definition() + "|" + row.activity();
                subProcesses.add(key);
                subProcess.getBoundaryEvents().forEach(event -> boundaryEvents.add(key + "|" + event.getId()));
            }
        }
        return session.progress()
                .emptyScopes(instances, subProcesses, boundaryEvents, WaitQuery.hasCases(), MAX_SCOPES);
    }

    /** One unreadable model of the application must not hide the stuck instances of all others. */
    private static @Nullable FlowElement elementOf(SubProcessRow row, Definitions definitions) {
        try {
            return definitions.element(row.definition(), row.activity()).orElse(null);
        } catch (FlowableException | XMLException e) {
            log.debug("Can't read the model {}, so its sub-processes are not checked for tokens", row.definition(), e);
            return null;
        }
    }
}
