package io.github.flowablepubsub.model.timers;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.store.TimerMapper.Reach;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.MessageEventDefinition;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.TimerEventDefinition;

/**
 * What the interrupting timers of a process end, by its model alone. It refers to no element, so that the cache lets go
 * of a process when Flowable does.
 *
 * @param byTimer has an entry for the id of each interrupting timer
 * @param called the keys or expressions by which the process calls others
 */
record ProcessTimers(Map<String, Ended> byTimer, Set<String> called) {

    private static final LoadingCache<Process, ProcessTimers> CACHE =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(ProcessTimers::read));

    /**
     * The elements that one timer ends.
     *
     * @param events the events that they await, as written
     * @param messages whether any awaits a BPMN message
     * @param atGateway whether they are the timer's rivals behind an event gateway
     */
    record Ended(Set<String> activities, Set<String> events, boolean messages, Reach reach, boolean atGateway) {

        boolean callsProcess() {
            return reach == Reach.ROOT;
        }
    }

    static ProcessTimers of(Process process) {
        return CACHE.getUnchecked(process);
    }

    private static ProcessTimers read(Process process) {
        Map<String, Ended> byTimer = new HashMap<>();
        Set<String> called = new HashSet<>();
        process.getFlowElements().stream().flatMap(ProcessTimers::withContent).forEach(element -> {
            if (element instanceof CallActivity call) {
                called.add(String.valueOf(call.getCalledElement()));
            } else if (element instanceof Event timer && has(timer, TimerEventDefinition.class)) {
                List<FlowElement> ended = endedBy(timer)
                        .flatMap(ProcessTimers::withContent)
                        .filter(each ->
                                each instanceof FlowNode && !each.getId().equals(timer.getId()))
                        .toList();
                if (!ended.isEmpty()) {
                    byTimer.put(timer.getId(), summarize(ended, !Bpmn.isListener(timer)));
                }
            }
        });
        return new ProcessTimers(byTimer, called);
    }

    private static Stream<? extends FlowElement> endedBy(Event timer) {
        if (!Bpmn.isListener(timer)) {
            return timer.getIncomingFlows().stream()
                    .map(SequenceFlow::getSourceFlowElement)
                    .filter(EventGateway.class::isInstance)
                    .flatMap(gateway -> ((EventGateway) gateway).getOutgoingFlows().stream())
                    .map(SequenceFlow::getTargetFlowElement);
        } else if (!Bpmn.interrupts(timer)) {
            return Stream.empty();
        } else if (timer instanceof BoundaryEvent boundary) {
            Activity activity = boundary.getAttachedToRef();
            return activity == null
                    ? Stream.empty()
                    : Stream.concat(Stream.of(activity), activity.getBoundaryEvents().stream());
        }
        return timer.getSubProcess().getParentContainer().getFlowElements().stream();
    }

    private static Ended summarize(List<FlowElement> ended, boolean atGateway) {
        Reach reach = Reach.CHILDREN;
        if (ended.stream().anyMatch(CallActivity.class::isInstance)) {
            reach = Reach.ROOT;
        } else if (ended.stream().anyMatch(FlowElementsContainer.class::isInstance)) {
            reach = Reach.INSTANCE;
        }
        return new Ended(
                ended.stream().map(FlowElement::getId).collect(Collectors.toSet()),
                ended.stream().map(Bpmn::declaredEvent).filter(Objects::nonNull).collect(Collectors.toSet()),
                ended.stream()
                        .anyMatch(each -> each instanceof Event event && has(event, MessageEventDefinition.class)),
                reach,
                atGateway);
    }

    private static boolean has(Event event, Class<?> definition) {
        return event.getEventDefinitions().stream().anyMatch(definition::isInstance);
    }

    private static Stream<FlowElement> withContent(FlowElement element) {
        return element instanceof FlowElementsContainer container
                ? Stream.concat(
                        Stream.of(element), container.getFlowElements().stream().flatMap(ProcessTimers::withContent))
                : Stream.of(element);
    }
}
