package io.github.flowablepubsub.manual;

import static io.github.flowablepubsub.manual.Tutorial.PROCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.server.ModelAssertions;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the tutorial's models work after each tutorial step. The steps that need Spring Boot are tested in the
 * separate project {@code tutorial}.
 */
class TutorialTest {

    /** Matches the diagram, the ids of sequence flows, and the names of elements. */
    private static final String LAYOUT =
            "(?s)<bpmndi:BPMNDiagram.*</bpmndi:BPMNDiagram>| id=\"after-\\w+\"| name=\"[A-Z][\\w ]*\"";

    @Test
    void theStepsLeadToTheFinishedProject() throws IOException {
        Tutorial tutorial = new Tutorial();
        for (int step = 1; step <= 7; step++) {
            tutorial.follow(step);
        }
        Map<String, String> finished = Tutorial.project("tutorial");
        // In step 6, the reader replaces their BPMN file with the finished project's. The two files may differ only in
        // diagram layout.
        finished.put(PROCESS, finished.get(PROCESS).replaceAll(LAYOUT, ""));
        tutorial.files.put(PROCESS, tutorial.files.get(PROCESS).replaceAll(LAYOUT, ""));

        tutorial.files.keySet().removeIf(file -> file.endsWith("Application.java") || file.equals("README.md"));
        tutorial.files.forEach((file, text) -> assertThat(finished.get(file))
                .as(file)
                .isEqualToIgnoringWhitespace(text.replace("<artifactId>quick-start", "<artifactId>tutorial")));
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({
        "1, DONE DONE, 4711, createInvoice",
        "2, WAITING DONE, 4712, createInvoice",
        "3, DONE DONE DONE, 4714, waitForCompletion",
        "4, DONE DONE DONE, 4715, archiveOrder"
    })
    void afterEachStepTheOrderWaitsAtTheDocumentedActivity(int step, String states, String order, String activity)
            throws IOException {
        Tutorial tutorial = new Tutorial();
        for (int earlier = 1; earlier < step; earlier++) {
            tutorial.follow(earlier);
        }
        List<Tutorial.Message> messages = tutorial.follow(step);
        Database database = TestDatabase.H2.create();
        try (PubSubServer server = PubSubServer.start();
                Node node =
                        Node.start(database, Node.settings(server.endpoint()).setModelCheckMode(ModelCheckMode.WARN))) {
            server.createTopic("orders");
            server.createTopic("invoice-requests");
            server.createSubscription("orders-sub", "orders");
            Map<String, String> events = new HashMap<>(tutorial.files);
            events.keySet().removeIf(file -> !file.contains("eventregistry"));
            node.deployEvents(events).deployProcess(tutorial.files.get(PROCESS));
            ModelAssertions.assertNoFindings(node.engine);

            assertThat(messages).zipSatisfy(List.of(states.split(" ", -1)), (message, state) -> new InboxTable(database)
                    .messageInState(
                            server.publish(message.topic(), message.body(), Map.of("type", message.type())), state));

            RuntimeService runtime = node.engine.getRuntimeService();
            await().until(() ->
                    runtime.createExecutionQuery().activityId(activity).count() == 1);
            String instance =
                    runtime.createProcessInstanceQuery().singleResult().getId();
            assertThat(runtime.getVariable(instance, "orderId")).isEqualTo(order);
        }
    }
}
