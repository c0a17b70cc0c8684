package io.github.flowablepubsub.operations.diagram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.operations.Diagram;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sub-process is drawn collapsed or expanded, as it was in the modeler that wrote the file. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SubProcessLayoutTest {

    /** The content of the sub-process reaches from x = 200 to x = 500. */
    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="test"
                xmlns:di="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC">
              <process id="order">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="shipping"/>
                <subProcess id="shipping">
                  <startEvent id="begin"/>
                  <sequenceFlow sourceRef="begin" targetRef="pack"/>
                  <userTask id="pack"/>
                  <sequenceFlow sourceRef="pack" targetRef="packed"/>
                  <endEvent id="packed"/>
                </subProcess>
              </process>
              <di:BPMNDiagram><di:BPMNPlane bpmnElement="order">
                <di:BPMNShape bpmnElement="start"><dc:Bounds x="20" y="125" width="30" height="30"/></di:BPMNShape>
                <di:BPMNShape bpmnElement="shipping" %s><dc:Bounds x="%s" y="%s" width="%s" height="100"/></di:BPMNShape>
                %s
                <di:BPMNShape bpmnElement="begin"><dc:Bounds x="200" y="125" width="30" height="30"/></di:BPMNShape>
                <di:BPMNShape bpmnElement="pack"><dc:Bounds x="300" y="100" width="100" height="80"/></di:BPMNShape>
                <di:BPMNShape bpmnElement="packed"><dc:Bounds x="470" y="125" width="30" height="30"/></di:BPMNShape>
              </di:BPMNPlane></di:BPMNDiagram>
            </definitions>
            """;

    private static final String OWN_PLANE =
            "</di:BPMNPlane></di:BPMNDiagram><di:BPMNDiagram><di:BPMNPlane bpmnElement='shipping'>";

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();

    @AfterAll
    void close() {
        lab.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "from bpmn-js,                         '',                   90,  90, 100",
        "at the coordinates of its inner task, '',                  300,  90, 100",
        "wide and below its content,           '',                  180, 300, 340",
        "marked as collapsed,                  isExpanded='false',  180,  90, 340"
    })
    void aCollapsedSubProcessHidesItsContent_andShowsItsToken(String name, String attribute, int x, int y, int width) {
        String instance = start(MODEL.formatted(attribute, x, y, width, OWN_PLANE));

        Progress progress = inbox.progress(instance).orElseThrow();
        assertThat(progress.bpmn()).contains("isExpanded=\"false\"").doesNotContain("pack");
        assertThat(progress.tokens()).extracting(Progress.Tokens::shape).containsExactly("shipping");
        assertThat(inbox.diagram(instance).orElseThrow().shapes())
                .extracting(Diagram.Shape::id, Diagram.Shape::kind)
                .containsExactly(tuple("shipping", Diagram.Kind.TASK), tuple("start", Diagram.Kind.START));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "from Flowable Modeler,          '',                340",
        "with an end event sticking out, '',                280",
        "marked as expanded,             isExpanded='true', 100"
    })
    void anExpandedSubProcessShowsItsContent(String name, String attribute, int width) {
        String instance = start(MODEL.formatted(attribute, 180, 90, width, ""));

        Progress progress = inbox.progress(instance).orElseThrow();
        assertThat(progress.bpmn()).contains("isExpanded=\"true\"");
        assertThat(progress.tokens()).extracting(Progress.Tokens::shape).containsExactly("pack");
        assertThat(inbox.diagram(instance).orElseThrow().shapes())
                .extracting(Diagram.Shape::id, Diagram.Shape::kind)
                .contains(tuple("shipping", Diagram.Kind.CONTAINER), tuple("pack", Diagram.Kind.TASK));
    }

    private String start(String model) {
        lab.node.deployProcess(model);
        return lab.startProcess("order", Map.of());
    }
}
