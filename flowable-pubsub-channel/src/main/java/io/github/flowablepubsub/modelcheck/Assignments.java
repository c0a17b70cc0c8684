package io.github.flowablepubsub.modelcheck;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.IOParameter;
import org.flowable.bpmn.model.ImplementationType;
import org.flowable.bpmn.model.ScriptTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.bpmn.model.SubProcess;
import org.jspecify.annotations.Nullable;

/** Tells whether a node of a process may give a variable another value. Java code may change any variable. */
final class Assignments {

    private Assignments() {}

    /** Returns whether one of the variables may differ before the node or its content subscribes to anything. */
    static boolean mayChangeOnEntry(FlowNode node, Set<String> variables) {
        if (variables.isEmpty()) {
            return false;
        }
        return !node.getExecutionListeners().isEmpty()
                || (node instanceof Activity activity
                        && activity.getLoopCharacteristics() != null
                        && (variables.contains("loopCounter")
                                || isOneOf(activity.getLoopCharacteristics().getElementVariable(), variables)
                                || isOneOf(activity.getLoopCharacteristics().getElementIndexVariable(), variables)))
                || (node instanceof SubProcess scope
                        && scope.getDataObjects().stream().anyMatch(local -> isOneOf(local.getName(), variables)));
    }

    /** Returns whether one of the variables may differ after the node. */
    static boolean mayChange(FlowNode node, Set<String> variables) {
        if (variables.isEmpty()) {
            return false;
        }
        return mayChangeOnEntry(node, variables)
                || runsJava(node)
                || results(node).anyMatch(result -> isOneOf(result, variables))
                || (node instanceof ScriptTask task
                        && variables.stream().anyMatch(String.valueOf(task.getScript())::contains))
                || (node instanceof SubProcess scope
                        && scope.getFlowElements().stream()
                                .anyMatch(inner -> inner instanceof FlowNode step && mayChange(step, variables)));
    }

    private static boolean runsJava(FlowNode node) {
        if (!(node instanceof ServiceTask task) || task.getImplementation() == null) {
            return false;
        }
        // An expression can set a variable only through the execution.
        return !ImplementationType.IMPLEMENTATION_TYPE_EXPRESSION.equals(task.getImplementationType())
                || task.getImplementation().contains("execution");
    }

    /** Returns the variables in which the node stores its results. */
    private static Stream<@Nullable String> results(FlowNode node) {
        if (node instanceof SendEventServiceTask task) {
            return targets(task.getEventOutParameters());
        } else if (node instanceof CallActivity call) {
            return targets(call.getOutParameters());
        } else if (node instanceof ServiceTask task) {
            return Stream.of(task.getResultVariableName());
        } else if (node instanceof ScriptTask task) {
            return Stream.of(task.getResultVariable());
        }
        return BpmnModels.extensions(node).attributes("eventOutParameter", "target").stream();
    }

    private static Stream<@Nullable String> targets(List<IOParameter> parameters) {
        return parameters.stream().map(IOParameter::getTarget);
    }

    private static boolean isOneOf(@Nullable String name, Set<String> variables) {
        return name != null && variables.contains(name);
    }
}
