package io.github.flowablepubsub.operations.diagram;

import java.util.Map;
import org.flowable.bpmn.model.AdhocSubProcess;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.BusinessRuleTask;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.CancelEventDefinition;
import org.flowable.bpmn.model.CompensateEventDefinition;
import org.flowable.bpmn.model.ComplexGateway;
import org.flowable.bpmn.model.ConditionalEventDefinition;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.ErrorEventDefinition;
import org.flowable.bpmn.model.EscalationEventDefinition;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.ExclusiveGateway;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.InclusiveGateway;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.ManualTask;
import org.flowable.bpmn.model.ParallelGateway;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.ScriptTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.SendTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.bpmn.model.SignalEventDefinition;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.TerminateEventDefinition;
import org.flowable.bpmn.model.ThrowEvent;
import org.flowable.bpmn.model.TimerEventDefinition;
import org.flowable.bpmn.model.Transaction;
import org.flowable.bpmn.model.UserTask;
import org.flowable.bpmn.model.VariableListenerEventDefinition;
import org.jspecify.annotations.Nullable;

/** Maps Flowable's model classes to the standard BPMN elements whose symbols they are drawn with. */
final class BpmnSymbols {
    private static final Map<Class<?>, String> ELEMENTS = Map.ofEntries(
            Map.entry(StartEvent.class, "startEvent"),
            Map.entry(EndEvent.class, "endEvent"),
            Map.entry(BoundaryEvent.class, "boundaryEvent"),
            Map.entry(IntermediateCatchEvent.class, "intermediateCatchEvent"),
            Map.entry(ThrowEvent.class, "intermediateThrowEvent"),
            Map.entry(ExclusiveGateway.class, "exclusiveGateway"),
            Map.entry(ParallelGateway.class, "parallelGateway"),
            Map.entry(InclusiveGateway.class, "inclusiveGateway"),
            Map.entry(EventGateway.class, "eventBasedGateway"),
            Map.entry(ComplexGateway.class, "complexGateway"),
            Map.entry(SubProcess.class, "subProcess"),
            Map.entry(Transaction.class, "transaction"),
            Map.entry(AdhocSubProcess.class, "adHocSubProcess"),
            Map.entry(CallActivity.class, "callActivity"),
            Map.entry(UserTask.class, "userTask"),
            Map.entry(ManualTask.class, "manualTask"),
            Map.entry(ScriptTask.class, "scriptTask"),
            Map.entry(BusinessRuleTask.class, "businessRuleTask"),
            Map.entry(ReceiveTask.class, "receiveTask"),
            Map.entry(SendTask.class, "sendTask"),
            Map.entry(SendEventServiceTask.class, "sendTask"),
            Map.entry(ServiceTask.class, "serviceTask"));

    private static final Map<Class<?>, String> EVENT_DEFINITIONS = Map.of(
            TimerEventDefinition.class, "timerEventDefinition",
            SignalEventDefinition.class, "signalEventDefinition",
            ErrorEventDefinition.class, "errorEventDefinition",
            EscalationEventDefinition.class, "escalationEventDefinition",
            CancelEventDefinition.class, "cancelEventDefinition",
            CompensateEventDefinition.class, "compensateEventDefinition",
            TerminateEventDefinition.class, "terminateEventDefinition",
            ConditionalEventDefinition.class, "conditionalEventDefinition",
            VariableListenerEventDefinition.class, "conditionalEventDefinition");

    /** The message symbol. Also used for event registry events, for which BPMN has no symbol. */
    private static final String MESSAGE = "messageEventDefinition";

    private BpmnSymbols() {}

    static String element(FlowNode node) {
        return find(ELEMENTS, node, "task");
    }

    /**
     * Returns the name of the XML element that selects a BPMN event's symbol, such as {@code timerEventDefinition}.
     * Returns null for an event that has no symbol.
     */
    static @Nullable String eventDefinition(Event event) {
        if (!event.getEventDefinitions().isEmpty()) {
            return find(EVENT_DEFINITIONS, event.getEventDefinitions().get(0), MESSAGE);
        }
        boolean needsOne = event instanceof IntermediateCatchEvent || event instanceof BoundaryEvent;
        return needsOne || event.getExtensionElements().containsKey("eventType") ? MESSAGE : null;
    }

    /**
     * Returns the name that {@code names} has for the element's class or its nearest superclass, or else
     * {@code otherwise}.
     */
    private static String find(Map<Class<?>, String> names, Object element, String otherwise) {
        for (Class<?> type = element.getClass(); type != null; type = type.getSuperclass()) {
            String name = names.get(type);
            if (name != null) {
                return name;
            }
        }
        return otherwise;
    }
}
