package io.github.flowablepubsub.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.ExtensionAttribute;
import org.flowable.bpmn.model.ExtensionElement;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.MessageEventDefinition;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.UserTask;
import org.junit.jupiter.api.Test;

class BpmnTest {

    @Test
    void aSendTaskAwaitsItsReplyOnlyIfItIsTriggerable() {
        SendEventServiceTask task = new SendEventServiceTask();
        task.setEventType("request");
        assertThat(Bpmn.event(task)).isNull();

        task.setTriggerable(true);
        task.setTriggerEventType("");
        assertThat(Bpmn.event(task)).isEqualTo("request");

        task.setTriggerEventType("reply");
        assertThat(Bpmn.event(task)).isEqualTo("reply");
    }

    @Test
    void anEventTypeCountsOnlyWhereFlowableReadsIt() {
        MessageEventDefinition message = new MessageEventDefinition();
        message.setMessageRef("payment");
        IntermediateCatchEvent catchEvent = awaitingPaid(new IntermediateCatchEvent());
        catchEvent.addEventDefinition(message);

        assertThat(Bpmn.event(awaitingPaid(new ReceiveTask()))).isEqualTo("paid");
        assertThat(Bpmn.event(awaitingPaid(new UserTask()))).isNull();
        assertThat(Bpmn.declaredEvent(awaitingPaid(new UserTask()))).isEqualTo("paid");
        assertThat(Bpmn.event(catchEvent)).isNull();
        assertThat(Bpmn.receiver(catchEvent).name()).isEqualTo("payment");
    }

    @Test
    void onlyABoundaryEventOrAnEventSubProcessIsNonInterrupting() {
        BoundaryEvent boundary = new BoundaryEvent();
        assertThat(Bpmn.interrupts(boundary)).isTrue();
        boundary.setCancelActivity(false);
        assertThat(Bpmn.isNonInterrupting(boundary)).isTrue();

        StartEvent start = new StartEvent();
        start.setInterrupting(false);
        assertThat(Bpmn.isNonInterrupting(start)).isFalse();
        new EventSubProcess().addFlowElement(start);
        assertThat(Bpmn.isNonInterrupting(start)).isTrue();
    }

    @Test
    void aSendTaskCorrelatesByItsReplyParameters() {
        SendEventServiceTask task = new SendEventServiceTask();
        task.setTriggerable(true);
        addParameter(task, Extensions.CORRELATION, "ignored", "x");
        addParameter(task, Extensions.REPLY_CORRELATION, "shop", "north");
        addParameter(task, Extensions.REPLY_CORRELATION, "order", "#{ id }");

        assertThat(Bpmn.extensions(task).correlation())
                .containsExactly(entry("order", "#{ id }"), entry("shop", "north"));
        assertThat(Bpmn.receiver(task).correlation()).containsExactly(entry("shop", "north"), entry("order", "${id}"));
    }

    private static <T extends FlowElement> T awaitingPaid(T element) {
        extension(element, "eventType").setElementText("paid");
        return element;
    }

    private static void addParameter(FlowElement element, String tag, String name, String value) {
        ExtensionElement parameter = extension(element, tag);
        parameter.addAttribute(attribute("name", name));
        parameter.addAttribute(attribute("value", value));
    }

    private static ExtensionAttribute attribute(String name, String value) {
        ExtensionAttribute attribute = new ExtensionAttribute(name);
        attribute.setValue(value);
        return attribute;
    }

    private static ExtensionElement extension(FlowElement element, String name) {
        ExtensionElement extension = new ExtensionElement();
        extension.setName(name);
        element.addExtensionElement(extension);
        return extension;
    }
}
