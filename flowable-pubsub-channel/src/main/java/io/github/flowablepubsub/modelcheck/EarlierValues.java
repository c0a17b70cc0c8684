package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.isNullOrEmpty;
import static com.google.common.base.Strings.nullToEmpty;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.github.flowablepubsub.model.Bpmn;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.FlowableListener;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.ScriptTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.ValuedDataObject;
import org.jspecify.annotations.Nullable;

/**
 * Finds the event-based gateways at which a model shows that a variable can have a value: an element fills it, and a
 * path leads from there to the gateway. What the application's code sets is unknown, and left to the delivery.
 */
final class EarlierValues {

    private static final Pattern NULL = Pattern.compile("\\s*[$#]\\{\\s*null\\s*}\\s*");

    /**
     * A token whose variable has a value.
     *
     * @param merged whether its path has met another one, so that a condition may tell the two apart
     */
    private record Token(FlowNode at, boolean merged) {}

    private final ListMultimap<String, Token> filled =
            MultimapBuilder.hashKeys().arrayListValues().build();
    private final Map<String, Set<FlowNode>> gateways = new HashMap<>();

    EarlierValues(Process process, List<FlowNode> nodes) {
        addInitialValues(process);
        for (FlowNode node : nodes) {
            filledBy(node).forEach(variable -> leave(new Token(node, false), variable)
                    .forEach(next -> filled.put(variable, next)));
            if (node instanceof SubProcess scope) {
                addInitialValues(scope);
            }
        }
    }

    boolean mayHaveValueAt(FlowNode gateway, String variable) {
        return gateways.computeIfAbsent(variable, this::search).contains(gateway);
    }

    private void addInitialValues(FlowElementsContainer scope) {
        dataObjects(scope).filter(data -> data.getValue() != null).forEach(data -> TokenPaths.starts(scope)
                .forEach(start -> filled.put(data.getName(), new Token(start, false))));
    }

    private static Stream<String> filledBy(FlowNode node) {
        Stream.Builder<String> variables = Stream.builder();
        Bpmn.storedOutParameters(node).forEach(parameter -> variables.add(parameter.variable()));
        if (node instanceof CallActivity call) {
            call.getOutParameters().stream()
                    .filter(parameter -> !parameter.isTransient() && !call.isUseLocalScopeForOutParameters())
                    .forEach(parameter -> variables.add(nullToEmpty(parameter.getTarget())));
        } else if (node instanceof ServiceTask task
                && !task.isUseLocalScopeForResultVariable()
                && !task.isStoreResultVariableAsTransient()
                && !NULL.matcher(nullToEmpty(task.getImplementation())).matches()) {
            variables.add(nullToEmpty(task.getResultVariableName()));
        }
        return variables.build().filter(variable -> !variable.isEmpty());
    }

    private Set<FlowNode> search(String variable) {
        Set<FlowNode> reached = new HashSet<>();
        Set<Token> seen = new HashSet<>();
        Deque<Token> open = new ArrayDeque<>(filled.get(variable));
        while (!open.isEmpty()) {
            Token token = open.remove();
            FlowNode node = token.at();
            if (!seen.add(token) || mayReset(node, variable)) {
                continue;
            }
            if (node instanceof EventGateway) {
                reached.add(node);
            }
            boolean merged = token.merged() || node.getIncomingFlows().size() > 1;
            leave(new Token(node, merged), variable).forEach(open::add);
            TokenPaths.following(node).stream()
                    .filter(next -> next.getIncomingFlows().isEmpty()) // boundary events, and starts inside it
                    .forEach(next -> open.add(new Token(next, merged)));
        }
        return reached;
    }

    private static Stream<Token> leave(Token token, String variable) {
        FlowNode node = token.at();
        while (node.getOutgoingFlows().isEmpty() && node.getSubProcess() != null) {
            if (declares(node.getSubProcess(), variable)
                    || (node instanceof EndEvent end
                            && !end.getEventDefinitions().isEmpty())) {
                return Stream.empty();
            }
            node = node.getSubProcess();
        }
        if (token.merged()
                && node.getOutgoingFlows().stream().anyMatch(flow -> !isNullOrEmpty(flow.getConditionExpression()))) {
            return Stream.empty();
        }
        return TokenPaths.flows(node).stream()
                .filter(flow -> listeners(flow).noneMatch(code -> sets(code, variable)))
                .map(flow -> new Token(TokenPaths.target(flow), token.merged()));
    }

    /** A step that fills the variable anew ends the old value's path, and begins one of its own. */
    private static boolean mayReset(FlowNode node, String variable) {
        return declares(node, variable)
                || listeners(node).anyMatch(code -> sets(code, variable))
                || (node instanceof ServiceTask task
                        && (variable.equals(task.getResultVariableName()) || sets(task.getImplementation(), variable)))
                || (node instanceof ScriptTask script
                        && (variable.equals(script.getResultVariable()) || sets(script.getScript(), variable)));
    }

    private static boolean sets(@Nullable String code, String variable) {
        return code != null
                && (code.contains("setVariable") || code.contains("removeVariable"))
                && (code.contains("'" + variable + "'") || code.contains("\"" + variable + "\""));
    }

    private static Stream<@Nullable String> listeners(FlowElement element) {
        return element.getExecutionListeners().stream().map(FlowableListener::getImplementation);
    }

    private static boolean declares(FlowNode node, String variable) {
        return node instanceof SubProcess scope && dataObjects(scope).anyMatch(data -> variable.equals(data.getName()));
    }

    private static Stream<ValuedDataObject> dataObjects(FlowElementsContainer scope) {
        return (scope instanceof Process process ? process.getDataObjects() : ((SubProcess) scope).getDataObjects())
                .stream();
    }
}
