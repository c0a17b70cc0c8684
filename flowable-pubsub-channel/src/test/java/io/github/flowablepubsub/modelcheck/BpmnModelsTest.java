package io.github.flowablepubsub.modelcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.model.Receiver;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.EventDefinition;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.ManualTask;
import org.flowable.bpmn.model.MessageEventDefinition;
import org.flowable.bpmn.model.ParallelGateway;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.TerminateEventDefinition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the analysis of BPMN models. The models are built in Java, because they are too large to deploy quickly, or
 * because only the parser of a newer Flowable version produces them.
 */
public class BpmnModelsTest {

    private final Process process = new Process();

    /**
     * Stands in for the class into which Flowable 8.1 parses {@code flowable:eventType}, with the same class name and
     * getter.
     */
    public static class EventRegistryEventDefinition extends EventDefinition {
        public String getEventDefinitionKey() {
            return "paid";
        }

        @Override
        public EventDefinition clone() {
            return new EventRegistryEventDefinition();
        }
    }

    @Test
    void startAndCatchEventsWithAnEventRegistryEventDefinitionAreRecognizedAsReceivers() {
        StartEvent start = add("start", new StartEvent(), null);
        start.addEventDefinition(new EventRegistryEventDefinition());
        add("wait", new IntermediateCatchEvent(), start).addEventDefinition(new EventRegistryEventDefinition());

        assertThat(model().receivers()).extracting(Receiver::id).containsExactly("start", "wait");
        assertThat(model().receivers()).allMatch(receiver -> receiver.mayReceive("paid", false));
    }

    @Test
    void ambiguousReceiversAreFoundEvenBehindTwentyThousandSequentialTasks() {
        FlowNode last = add("fork", new ParallelGateway(), add("start", new StartEvent(), null));
        waitAfter("left", last);
        for (int i = 0; i < 20_000; i++) {
            last = add("task" + i, new ManualTask(), last);
        }
        waitAfter("right", last);

        assertThat(model().competingWaits()).singleElement().matches(CompetingWaits::certain);
    }

    @Test
    void theNumberOfReceiverPairsCheckedForAmbiguityGrowsLinearlyWithParallelBranches() {
        FlowNode fork = add("fork", new ParallelGateway(), add("start", new StartEvent(), null));
        for (int i = 0; i < 200; i++) {
            waitAfter("wait" + i, add("task" + i, new ManualTask(), fork));
        }

        assertThat(model().competingWaits()).hasSize(199);
    }

    @ParameterizedTest
    @Tag("flat-cost")
    @ValueSource(booleans = {false, true})
    void aLongProcessIsNotWalkedOnceForEachAsynchronousStepOrFork(boolean forks) {
        AtomicInteger visits = new AtomicInteger();
        FlowNode last = add("start", new StartEvent(), null);
        add("cancelled", new EndEvent(), last).addEventDefinition(new TerminateEventDefinition());
        for (int i = 0; i < 500; i++) {
            last = add("task" + i, new ManualTask(), last);
            last.setAsynchronous(!forks);
            if (forks) {
                add("branch" + i, new ManualTask(), last);
            }
        }
        ManualTask counting = new ManualTask() {
            @Override
            public List<SequenceFlow> getOutgoingFlows() {
                visits.incrementAndGet();
                return super.getOutgoingFlows();
            }
        };
        add("last", counting, last);

        assertThat(model().steps().byKey()).containsKey("last");
        assertThat(visits).hasValueLessThan(100);
    }

    private Model model() {
        return BpmnModels.of(new Origin("order.bpmn", "", "order"), process);
    }

    private void waitAfter(String id, FlowNode previous) {
        MessageEventDefinition message = new MessageEventDefinition();
        message.setMessageRef("Payment");
        add(id, new IntermediateCatchEvent(), previous).addEventDefinition(message);
    }

    private <T extends FlowNode> T add(String id, T node, FlowNode previous) {
        node.setId(id);
        process.addFlowElement(node);
        if (previous != null) {
            SequenceFlow flow = new SequenceFlow(previous.getId(), id);
            flow.setTargetFlowElement(node);
            previous.getOutgoingFlows().add(flow);
            node.setIncomingFlows(List.of(flow));
        }
        return node;
    }
}
