package io.github.flowablepubsub.model.definitions;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.DefinitionRow;
import io.github.flowablepubsub.store.ProgressMapper.JobPlace;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** Looks up models and their names, within a transaction. */
@Internal
public final class Definitions {
    private final Map<String, Optional<Process>> processes = new HashMap<>();

    /** Returns the name of each process or case definition. For a deleted definition, the id serves as the name. */
    public static Map<String, String> names(InboxSession session, Collection<String> definitions) {
        Map<String, String> names = new HashMap<>();
        definitions.forEach(id -> names.put(id, id));
        rows(session, definitions).forEach((id, row) -> names.put(id, row.name()));
        return names;
    }

    /** Returns the process and case definitions by id, without deleted ones. */
    public static Map<String, DefinitionRow> rows(InboxSession session, Collection<String> definitions) {
        Map<String, DefinitionRow> rows = new HashMap<>();
        if (!definitions.isEmpty()) {
            session.progress().definitions(definitions, hasCases()).forEach(row -> rows.put(row.id(), row));
        }
        return rows;
    }

    /** Returns a definition's process; empty for a case, and for a definition that was deleted or can't be read. */
    public Optional<Process> process(String definition) {
        return processes.computeIfAbsent(definition, StoredProcesses::process);
    }

    public Optional<FlowElement> element(String definition, String id) {
        return process(definition).map(process -> process.getFlowElement(id, true));
    }

    /** Returns the id of the event gateway that leads to an activity; null if none does. */
    @Nullable
    public String eventGatewayBefore(String definition, @Nullable String activity) {
        if (activity == null || !(element(definition, activity).orElse(null) instanceof FlowNode node)) {
            return null;
        }
        return node.getIncomingFlows().stream()
                .filter(flow -> flow.getSourceFlowElement() instanceof EventGateway)
                .map(SequenceFlow::getSourceRef)
                .findFirst()
                .orElse(null);
    }

    /** Returns the name of the jobs' activity or plan item; null if it has none. */
    @Nullable
    public String activityName(JobPlace place) {
        return process(place.definition()).isPresent()
                ? activityName(place.definition(), place.activity())
                : Strings.emptyToNull(place.activityName());
    }

    /** Returns an activity's name in the model; null if it has none. */
    @Nullable
    public String activityName(String definition, @Nullable String activity) {
        return Optional.ofNullable(activity)
                .flatMap(id -> element(definition, id))
                .map(Bpmn::name)
                .orElse(null);
    }

    public static boolean hasCases() {
        return cmmnEngine(CommandContextUtil.getProcessEngineConfiguration()) != null;
    }

    /** Returns the CMMN engine's configuration; null if there is none. Don't cache it: that engine may be built later. */
    public static @Nullable AbstractEngineConfiguration cmmnEngine(AbstractEngineConfiguration engine) {
        return engine.getEngineConfigurations().get(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG);
    }
}
