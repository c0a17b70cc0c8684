package io.github.flowablepubsub.manual;

import static io.github.flowablepubsub.manual.Tutorial.PROCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.Shop;
import io.github.flowablepubsub.server.Answer;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.server.ModelAssertions;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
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

    private static final String LAYOUT = "(?s)<bpmndi:BPMNDiagram.*</bpmndi:BPMNDiagram>";

    @Test
    void theStepsLeadToTheFinishedProject() throws IOException {
        Tutorial tutorial = Tutorial.after(8);
        Map<String, String> finished = Tutorial.project("tutorial");
        // In step 4, the reader replaces their BPMN file with the finished project's. The two files may differ only in
        // diagram layout.
        finished.put(PROCESS, finished.get(PROCESS).replaceAll(LAYOUT, ""));
        tutorial.files.put(PROCESS, tutorial.files.get(PROCESS).replaceAll(LAYOUT, ""));

        tutorial.files.keySet().removeIf(file -> file.endsWith("Application.java") || file.equals("README.md"));
        tutorial.files.forEach((file, text) -> assertThat(finished.get(file))
                .as(file)
                .isEqualToIgnoringWhitespace(text.replace("<artifactId>quick-start", "<artifactId>tutorial")));
    }

    @ParameterizedTest
    @CsvSource({"1, docs/tutorial/step-1.bpmn", "3, docs/tutorial/step-3.bpmn", "4, tutorial/" + PROCESS})
    void eachPictureIsDrawnFromTheModelThatItsStepLeadsTo(int step, String drawn) throws IOException {
        assertThat(Manual.read(drawn).replaceAll(LAYOUT, ""))
                .isEqualToIgnoringWhitespace(
                        Tutorial.after(step).files.get(PROCESS).replaceAll(LAYOUT, ""));
    }

    @Tag("extended")
    @Test
    void theModelCheckReportsOnlyTheDeliberateMistakeOfStep3() throws IOException {
        try (Shop shop = new Shop()) {
            for (int step = 0; step <= 4; step++) {
                Tutorial tutorial = Tutorial.after(step);
                shop.node.deployEvents(tutorial.eventRegistry()).deployProcess(tutorial.files.get(PROCESS));
                assertThat(shop.findings()).as("Errors after step %d", step).isEmpty();
                assertThat(shop.hints()).as("Hints after step %d", step).isEmpty();
                shop.undeployAll();
            }

            Tutorial tutorial = Tutorial.after(3);
            String mistake = tutorial.files.get(PROCESS).replaceFirst("(orderCancelled.*)\n.*Correlation.*", "$1");
            shop.node.deployEvents(tutorial.eventRegistry()).deployProcess(mistake);
            assertThat(shop.found()).containsExactly("MISSING_CORRELATION:cancellation");
        }
    }

    @Tag("extended")
    @Test
    void theMistakeOfStep8GivesTheDocumentedReport() throws IOException {
        Tutorial tutorial = Tutorial.after(8);
        String mistake = tutorial.files
                .get(PROCESS)
                .replace("attachedToRef=\"waitForCompletion", "attachedToRef=\"createInvoice");
        try (Shop shop = new Shop()) {
            shop.node.deployEvents(tutorial.eventRegistry()).deployProcess(mistake);
            assertThat(shop.found()).containsExactly("CANCELLED_STEP:createInvoice");
        }
        assertThat(Manual.read("docs/tutorial.md"))
                .contains("`flowable.pubsub.model-check.ignore=CANCELLED_STEP:createInvoice`");
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        TestDatabase.H2.create(),
                        Node.settings(server.endpoint())
                                .setModelCheckMode(ModelCheckMode.REFUSE)
                                .setModelCheckIgnore(List.of("CANCELLED_STEP:createInvoice")))) {
            server.createTopic("orders");
            server.createTopic("invoice-requests");
            server.createSubscription("orders-sub", "orders");
            node.deployEvents(tutorial.eventRegistry()).deployProcess(mistake);
            ModelAssertions.assertNoFindings(node.engine);
            String order = "{\"orderId\": \"1\"}";
            String invoice = "{\"orderId\": \"1\", \"invoiceNumber\": \"INV-1\"}";
            Interleavings test = new TestInbox(
                            server, node.engine.getProcessEngineConfiguration().getDataSource())
                    .interleavings()
                    .message("orders", order, Map.of("type", "orderPlaced"))
                    .message("orders", order, Map.of("type", "orderCompleted"))
                    .message("orders", order, Map.of("type", "orderCancelled"))
                    .whenSent(
                            "invoice-requests",
                            request -> Answer.message("orders", invoice, Map.of("type", "invoiceCreated")))
                    .userTask("archiveOrder")
                    .allowLeftover("orderCompleted", "orderCancelled");

            assertThatThrownBy(test::check)
                    .message()
                    .isEqualToIgnoringWhitespace(Manual.block("docs/tutorial.md", "text: report"));
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({
        "1, DONE dropped DONE, 4711, createInvoice",
        "2, WAITING DONE, 4712, createInvoice",
        "3, DONE DONE DONE, 4714, waitForCompletion",
        "4, DONE DONE DONE, 4715, archiveOrder"
    })
    void afterEachStepTheOrderWaitsAtTheDocumentedActivity(int step, String states, String order, String activity)
            throws IOException {
        Tutorial tutorial = Tutorial.after(step - 1);
        List<Tutorial.Message> messages = tutorial.follow(step);
        Database database = TestDatabase.H2.create();
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        database, Node.settings(server.endpoint()).setModelCheckMode(ModelCheckMode.REFUSE))) {
            server.createTopic("orders");
            server.createTopic("invoice-requests");
            server.createSubscription("orders-sub", "orders");
            node.deployEvents(tutorial.eventRegistry()).deployProcess(tutorial.files.get(PROCESS));
            ModelAssertions.assertNoFindings(node.engine);

            InboxTable inbox = new InboxTable(database);
            assertThat(messages).zipSatisfy(List.of(states.split(" ", -1)), (message, state) -> {
                String id = server.publish(message.topic(), message.body(), Map.of("type", message.type()));
                if (state.equals("dropped")) {
                    await().until(() -> inbox.rows("DUPLICATES_ > 0").size() == 1);
                } else {
                    inbox.messageInState(id, state);
                }
            });

            RuntimeService runtime = node.engine.getRuntimeService();
            await().until(() ->
                    runtime.createExecutionQuery().activityId(activity).count() == 1);
            String instance =
                    runtime.createProcessInstanceQuery().singleResult().getId();
            assertThat(runtime.getVariable(instance, "orderId")).isEqualTo(order);
        }
    }
}
