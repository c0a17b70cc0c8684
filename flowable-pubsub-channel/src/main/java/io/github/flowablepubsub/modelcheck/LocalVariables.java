package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.nullToEmpty;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.FlowableListener;
import org.flowable.bpmn.model.ImplementationType;
import org.flowable.bpmn.model.MultiInstanceLoopCharacteristics;
import org.flowable.bpmn.model.ScriptTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.UserTask;
import org.jspecify.annotations.Nullable;

/**
 * Guesses which variables a model gives each token a copy of. The order of the elements is not considered.
 *
 * @param scopes the activities whose variables belong to one token
 * @param steps the elements that the token may pass
 */
record LocalVariables(List<FlowNode> scopes, List<FlowElement> steps) {

    /** A non-interrupting event writes its variables before its token exists, so no declaration makes them local. */
    static LocalVariables afterEvent(FlowNode event, List<FlowNode> following) {
        return new LocalVariables(
                List.of(),
                withFlows(Stream.concat(Stream.of(event), following.stream())).toList());
    }

    static LocalVariables inSubProcess(SubProcess parallel, List<FlowNode> innerScopes) {
        Stream<FlowElement> inside = withFlows(
                TokenPaths.lastToFirst(Stream.concat(TokenPaths.starts(parallel).stream(), innerScopes.stream())
                                .toList())
                        .stream());
        return new LocalVariables(
                Stream.concat(Stream.of(parallel), innerScopes.stream()).toList(),
                Stream.concat(Stream.of(parallel), inside).toList());
    }

    private static Stream<FlowElement> withFlows(Stream<FlowNode> nodes) {
        return nodes.flatMap(node -> Stream.concat(Stream.of(node), node.getOutgoingFlows().stream()));
    }

    boolean mayInclude(String variable) {
        return scopes.stream().anyMatch(scope -> declares(scope, variable))
                || steps.stream().anyMatch(step -> mayCopy(step, variable));
    }

    private static boolean declares(FlowNode scope, String variable) {
        MultiInstanceLoopCharacteristics loop =
                scope instanceof Activity activity ? activity.getLoopCharacteristics() : null;
        // With a variable aggregation, Flowable stores every variable locally.
        return (loop != null && (loop.getAggregations() != null || variable.equals(loop.getElementVariable())))
                || (scope instanceof SubProcess sub
                        && sub.getDataObjects().stream().anyMatch(data -> variable.equals(data.getName())));
    }

    private static boolean mayCopy(FlowElement step, String variable) {
        if (mayCopy(step.getExecutionListeners(), variable)) {
            return true;
        } else if (step instanceof UserTask task) {
            return mayCopy(task.getTaskListeners(), variable);
        } else if (step instanceof ServiceTask task) {
            return setsLocal(task.getImplementation(), variable)
                    || (task.isUseLocalScopeForResultVariable() && mentions(task.getImplementation(), variable));
        }
        return step instanceof ScriptTask task && setsLocal(task.getScript(), variable);
    }

    /** A listener that is no expression may do anything. */
    private static boolean mayCopy(List<FlowableListener> listeners, String variable) {
        return listeners.stream()
                .anyMatch(listener ->
                        !ImplementationType.IMPLEMENTATION_TYPE_EXPRESSION.equals(listener.getImplementationType())
                                || setsLocal(listener.getImplementation(), variable));
    }

    private static boolean setsLocal(@Nullable String code, String variable) {
        return mentions(code, "setVariablesLocal") || (mentions(code, "setVariableLocal") && mentions(code, variable));
    }

    private static boolean mentions(@Nullable String code, String word) {
        return Pattern.compile("(?<!\\w)" + Pattern.quote(word) + "(?!\\w)")
                .matcher(nullToEmpty(code))
                .find();
    }
}
