package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.Optional;
import java.util.function.Function;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.Process;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.jspecify.annotations.Nullable;

/** Reads process definitions by id, for code that can do without a model. Needs a command context. */
@Internal
public final class StoredProcesses {

    private StoredProcesses() {}

    /** Returns a definition's key, name, version and tenant, without loading its model; empty if it was deleted. */
    public static Optional<ProcessDefinition> definition(String id) {
        return Optional.ofNullable(ProcessDefinitionUtil.getProcessDefinition(id, true))
                .or(() -> Optional.ofNullable(
                        CommandContextUtil.getProcessDefinitionEntityManager().findById(id)));
    }

    /** Returns a definition's process; empty if the definition can't be read, or no process has this id. */
    public static Optional<Process> process(String id) {
        return load(id, ProcessDefinitionUtil::getProcess);
    }

    /** Returns an element at any depth of a process; null if an id is null or unknown, or the model can't be read. */
    public static @Nullable FlowElement element(@Nullable String definition, @Nullable String id) {
        return definition == null || id == null
                ? null
                : process(definition)
                        .map(process -> process.getFlowElement(id, true))
                        .orElse(null);
    }

    /** Returns the whole file of a definition; empty if the definition can't be read, or no process has this id. */
    public static Optional<BpmnModel> file(String id) {
        return load(id, ProcessDefinitionUtil::getBpmnModel);
    }

    private static <T> Optional<T> load(String id, Function<String, T> loader) {
        ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
        return UnreadableDefinitions.load(
                engine, Kind.PROCESS, id, engine.getProcessDefinitionCache(), () -> loader.apply(id));
    }
}
