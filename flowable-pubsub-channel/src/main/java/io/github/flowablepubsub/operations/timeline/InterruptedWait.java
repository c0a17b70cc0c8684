package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.KeyGuesses;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.InstanceMapper.VariableText;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * A wait that ended without its message, for example because a timer fired.
 *
 * @param event event key, or the name of a plain BPMN message
 * @param keys the correlation keys that the wait may have had, according to the instance's variables; empty if they
 *     reveal none
 */
record InterruptedWait(
        String instance, String activity, String event, Set<String> keys, Instant started, Instant ended) {

    /** Returns the interrupted waits of an instance. Needs a command context. */
    static List<InterruptedWait> find(InboxSession session, ActivityHistory history) {
        InstanceRow instance = history.instance();
        List<InterruptedWait> waits = new ArrayList<>();
        for (FlowNode node : history.nodes()) {
            Receiver receiver = Bpmn.receiver(node);

            List<Run> runs = receiver == null ? List.of() : history.interrupted(node);
            if (receiver == null || runs.isEmpty()) {
                continue;
            }
            Map<String, String> parameters = Bpmn.extensions(node).correlation();
            List<VariableText> variables = variables(session, instance.id(), parameters);
            for (Run run : runs) {
                waits.add(new InterruptedWait(
                        instance.id(),
                        node.getId(),
                        receiver.name(),
                        keys(parameters, variables, run),
                        run.started(),
                        Objects.requireNonNull(run.ended())));
            }
        }
        return waits;
    }

    private static List<VariableText> variables(InboxSession session, String instance, Map<String, String> parameters) {
        Set<String> names = KeyGuesses.variableNames(parameters);
        if (names.isEmpty()
                || !CommandContextUtil.getProcessEngineConfiguration().isDbHistoryUsed()) {
            return List.of();
        }
        return session.progress().historicVariables(instance, names, TimelineSearch.MAX_ENTRIES);
    }

    /**
     * Returns the correlation keys that a wait may have had. A local variable of the waiting execution, such as a
     * multi-instance element, hides other variables of that name.
     */
    private static Set<String> keys(Map<String, String> parameters, List<VariableText> variables, Run run) {
        Set<String> local = variables.stream()
                .filter(variable -> variable.scope().equals(run.execution()))
                .map(VariableText::name)
                .collect(Collectors.toSet());
        List<VariableText> visible = variables.stream()
                .filter(variable -> variable.scope().equals(run.execution()) || !local.contains(variable.name()))
                .toList();
        return KeyGuesses.combinations(parameters, visible, null).stream()
                .map(Keys::correlationKey)
                .collect(Collectors.toSet());
    }
}
