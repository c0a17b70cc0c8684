package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.isNullOrEmpty;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.UserTask;
import org.jspecify.annotations.Nullable;

/**
 * The variables that parallel tokens all write at one receiver, and may read only in a later transaction.
 *
 * @param subProcess the id of the parallel multi-instance sub-process that has the tokens; null if the receiver is a
 *     non-interrupting event, which starts a token for each message
 * @param reader the id of an asynchronous step, a send task or a user task that follows
 */
record SharedVariables(Receiver receiver, List<String> names, @Nullable String subProcess, String reader) {

    static List<SharedVariables> find(Map<FlowNode, Receiver> receivers) {
        return receivers.entrySet().stream()
                .filter(one -> one.getValue().role().waits()
                        && !one.getValue().outParameters().isEmpty())
                .flatMap(one -> at(one.getKey(), one.getValue()).stream())
                .toList();
    }

    private static Optional<SharedVariables> at(FlowNode node, Receiver receiver) {
        if ((node instanceof BoundaryEvent || node instanceof StartEvent) && !TokenPaths.interrupts(node)) {
            return at(node, receiver, List.of(node), null);
        }
        List<FlowNode> nesting = new ArrayList<>(List.of(node));
        for (SubProcess scope = node.getSubProcess(); scope != null; scope = scope.getSubProcess()) {
            if (scope.getLoopCharacteristics() != null
                    && !scope.getLoopCharacteristics().isSequential()) {
                return at(node, receiver, nesting, scope);
            }
            nesting.add(scope);
        }
        return Optional.empty();
    }

    /** The list {@code nesting} has the receiver's node, and the sub-processes between it and {@code parallel}. */
    private static Optional<SharedVariables> at(
            FlowNode node, Receiver receiver, List<FlowNode> nesting, @Nullable SubProcess parallel) {
        List<FlowNode> following = TokenPaths.lastToFirst(nesting.stream()
                .flatMap(left -> TokenPaths.flows(left).stream())
                .map(TokenPaths::target)
                .toList());
        LocalVariables local = parallel == null
                ? LocalVariables.afterEvent(node, following)
                : LocalVariables.inSubProcess(parallel, nesting);
        List<String> names = storedOutParameters(node)
                .filter(parameter -> !isKey(parameter, receiver, parallel != null))
                .map(OutParameter::variable)
                .filter(variable -> !local.mayInclude(variable))
                .distinct()
                .toList();
        return following.stream()
                .filter(next -> !names.isEmpty() && runsLater(next))
                .reduce((later, earlier) -> earlier)
                .map(reader -> new SharedVariables(
                        receiver, names, parallel == null ? null : parallel.getId(), reader.getId()));
    }

    /** Leaves out transient variables, which no later transaction sees. */
    private static Stream<OutParameter> storedOutParameters(FlowNode node) {
        Stream<OutParameter> stored = node instanceof SendEventServiceTask task
                ? task.getEventOutParameters().stream()
                        .filter(parameter -> !parameter.isTransient())
                        .map(parameter -> new OutParameter(parameter.getSource(), parameter.getTarget()))
                : BpmnModels.extensions(node).byName().apply("eventOutParameter").stream()
                        .map(Extensions.Element::attribute)
                        .filter(attribute -> !Boolean.parseBoolean(attribute.apply("transient")))
                        .map(attribute -> new OutParameter(attribute.apply("source"), attribute.apply("target")));
        return stored.filter(parameter -> !isNullOrEmpty(parameter.field()) && !isNullOrEmpty(parameter.variable()));
    }

    /**
     * Returns whether the parameter only writes the correlation key again. If each token has its own key, that holds
     * only for the variable that the key was read from.
     */
    private static boolean isKey(OutParameter parameter, Receiver receiver, boolean keyPerToken) {
        String key = receiver.correlation().get(parameter.field());
        return key != null && (!keyPerToken || Expressions.reads(key).contains(parameter.variable()));
    }

    private static boolean runsLater(FlowNode node) {
        return node instanceof UserTask
                || (node instanceof Activity && node.isAsynchronous())
                || (node instanceof SendEventServiceTask task && !task.isSendSynchronously());
    }
}
