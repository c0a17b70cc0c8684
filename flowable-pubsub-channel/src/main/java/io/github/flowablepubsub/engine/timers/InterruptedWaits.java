package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.store.TimerMapper;
import io.github.flowablepubsub.store.TimerMapper.Reach;
import io.github.flowablepubsub.store.TimerMapper.Token;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.MessageEventDefinition;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;

/** Finds the waits for events and BPMN messages that a timer ends when it fires, with at most one query. */
final class InterruptedWaits {

    private InterruptedWaits() {}

    /** Returns the waits for the timer event at which this execution stands. */
    static List<Token> of(ExecutionEntity timer, Definitions definitions, TimerMapper mapper) {
        String definition = timer.getProcessDefinitionId();
        String activity = timer.getActivityId();
        String scope = timer.getParentId();
        Process process = definitions.process(definition).orElse(null);
        if (process == null || activity == null || scope == null) {
            return List.of();
        }
        FlowElement event = process.getFlowElement(activity, true);
        String gateway = definitions.eventGatewayBefore(definition, activity);
        boolean interrupts = gateway != null || Bpmn.interrupts(event);
        if (!interrupts || !contains(process.getFlowElements(), InterruptedWaits::mayWait)) {
            return List.of();
        } else if (gateway != null) {
            return mapper.tokens(Reach.CHILDREN, scope).stream()
                    .filter(token -> token.eventType() != null
                            && scope.equals(token.parent())
                            && gateway.equals(definitions.eventGatewayBefore(definition, token.activity())))
                    .toList();
        }
        Collection<FlowElement> ended = event instanceof BoundaryEvent boundary && boundary.getAttachedToRef() != null
                ? List.of(boundary.getAttachedToRef())
                : process.getFlowElements();
        if (contains(ended, CallActivity.class::isInstance)) {
            return within(scope, mapper.tokens(Reach.ROOT, timer.getRootProcessInstanceId()));
        } else if (contains(ended, FlowElementsContainer.class::isInstance)) {
            return within(scope, mapper.tokens(Reach.INSTANCE, timer.getProcessInstanceId()));
        }
        return within(scope, mapper.tokens(Reach.CHILDREN, scope));
    }

    private static boolean mayWait(FlowElement element) {
        return element instanceof CallActivity
                || element instanceof SendEventServiceTask
                || BpmnElements.eventType(element) != null
                || (element instanceof Event event
                        && event.getEventDefinitions().stream().anyMatch(MessageEventDefinition.class::isInstance));
    }

    private static boolean contains(Collection<FlowElement> elements, Predicate<FlowElement> wanted) {
        return elements.stream()
                .anyMatch(element -> wanted.test(element)
                        || (element instanceof FlowElementsContainer inner
                                && contains(inner.getFlowElements(), wanted)));
    }

    /** Returns the waits of an execution and of all executions below it. */
    private static List<Token> within(String scope, List<Token> tokens) {
        Map<String, Token> byId = new HashMap<>();
        tokens.forEach(token -> byId.put(token.id(), token));
        return tokens.stream()
                .filter(token -> token.eventType() != null)
                .filter(token -> Stream.iterate(token, Objects::nonNull, child -> byId.get(child.parent()))
                        .anyMatch(above -> above.id().equals(scope)))
                .toList();
    }
}
