package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Tests releases whose models fail the start-up check ({@code model-check.mode=fail}), while a node of the previous
 * release keeps billing orders.
 */
@Tag("extended")
class RefusedReleaseTest {

    private static final String EVENT = "orderCompleted";
    private static final String ORDER = Snippets.process(
            "order",
            """
            <startEvent id="start">
              <extensionElements>
                <flowable:eventType>orderCompleted</flowable:eventType>
                <flowable:eventOutParameter source="auftragId" target="auftragId"/>
              </extensionElements>
            </startEvent>
            <sequenceFlow sourceRef="start" targetRef="bill"/>
            <manualTask id="bill"/>""");
    private static final String RENAMED = ORDER.replace("\"order\"", "\"fulfilment\"");
    private static final String AUDIT = ORDER.replace("\"order\"", "\"audit\"");
    private static final String RETIRED = "<startEvent id='retired'/>";

    private final TestApp app = new TestApp();
    private final Database database = TestDatabase.POSTGRES.create();

    @TempDir
    Path processes;

    private ConfigurableApplicationContext oldNode;

    @BeforeEach
    void startOldNode() throws IOException {
        // Otherwise the faulty start events that some releases leave behind would park each order.
        oldNode = release(
                ORDER,
                TestApp.App.class,
                "--test.cardinality=onePerDefinition",
                "--flowable.pubsub.model-check.ignore=UNKNOWN_FIELD:order/start.gone,UNKNOWN_FIELD:audit/start");
    }

    @AfterEach
    void stop() {
        oldNode.close();
        app.close();
    }

    @Test
    void aReleaseThatRenamesAProcessIsRolledBackUnlessItDisablesTheOldStartEvent() throws IOException {
        assertRolledBack("OBSOLETE_START", () -> release(RENAMED));
        release(ORDER).close();

        String retired = "<process id='order'>" + RETIRED + "</process></definitions>";
        release(RENAMED.replace("</definitions>", retired)).close();
        assertThat(billsOfANewOrder()).containsExactly("fulfilment");
    }

    @Test
    void aReleaseWithAModelErrorIsRolledBack_orItsStartUpErrorExplainsHowToRecover() throws IOException {
        assertRolledBack(
                "MISSING_CORRELATION",
                () -> release(
                        Snippets.order(Snippets.waitFor("wait", EVENT, "")),
                        TestApp.App.class,
                        "--flowable.auto-deployment.engine.bpmn.throw-exception-on-deployment-failure=false"));

        assertThatThrownBy(() -> release(Snippets.order("")).close())
                .rootCause()
                .hasMessageContainingAll("NO_RECEIVER", "stay deployed", "restart a node of the previous release");
        release(ORDER).close();
        assertThat(billsOfANewOrder()).containsExactly("order");
    }

    @Test
    void aRenamedProcessIsAcceptedIfALaterFileOfTheReleaseDisablesTheOldStartEvent() throws IOException {
        assertRolledBack("OBSOLETE_START", () -> release(RENAMED, FileByFile.class));

        Files.writeString(processes.resolve("retired.bpmn"), Snippets.process("order", RETIRED));
        release(RENAMED, FileByFile.class).close();
        assertThat(billsOfANewOrder()).containsExactly("fulfilment");
    }

    @Test
    void processesAreNotRolledBackIfTheOldVersionsReadARenamedEventField(@TempDir Path events) throws IOException {
        releaseWithField(events, "amount").close();
        assertThat(bookedAmount(10)).isEqualTo(10);

        Path auditFile = addProcessWithTypo();
        var refusal = assertThatThrownBy(() -> releaseWithField(events, "total").close())
                .rootCause();

        assertThat(bookedAmount(20)).isEqualTo(20);
        refusal.hasMessageContainingAll("auftragID", "These files stay deployed")
                .hasMessageNotContaining("rolled back");

        Files.writeString(auditFile, AUDIT);
        releaseWithField(events, "total").close();
        assertThat(bookedAmount(30)).isEqualTo(30);
    }

    @Test
    void aModelErrorInBothTheOldAndNewReleaseNeitherPreventsNorForcesARollback(@TempDir Path events)
            throws IOException {
        String order = withOutParameter(ORDER, "gone", "unused");
        String ignore = "UNKNOWN_FIELD:order/start";
        releaseWithField(events, "amount", booking(order, "amount"), ignore).close();

        assertThatThrownBy(() -> releaseWithField(events, "amount", booking(order, "amuont"), "")
                        .close())
                .rootCause()
                .hasMessageContainingAll("amuont", "rolled back");
        assertThat(bookedAmount(10)).isEqualTo(10);

        addProcessWithTypo();
        assertThatThrownBy(() -> releaseWithField(events, "total", booking(order, "total"), ignore)
                        .close())
                .rootCause()
                .hasMessageContainingAll("auftragID", "These files stay deployed");
        assertThat(bookedAmount(20)).isEqualTo(20);
    }

    private Path addProcessWithTypo() throws IOException {
        return Files.writeString(processes.resolve("audit.bpmn"), AUDIT.replace("auftragId", "auftragID"));
    }

    private static String booking(String process, String field) {
        return withOutParameter(process, field, "booked");
    }

    private static String withOutParameter(String process, String field, String variable) {
        String parameter = "<flowable:eventOutParameter source='%s' target='%s'/>".formatted(field, variable);
        return process.replace("</extensionElements>", parameter + "</extensionElements>");
    }

    /** Starts a release of the app whose event has the given field, and whose process books the field's value. */
    private ConfigurableApplicationContext releaseWithField(Path events, String field) throws IOException {
        return releaseWithField(events, field, booking(ORDER, field), "");
    }

    private ConfigurableApplicationContext releaseWithField(Path events, String field, String process, String ignore)
            throws IOException {
        Files.writeString(
                events.resolve("order.event"),
                """
                {"key": "%s", "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true},
                  {"name": "%s", "type": "integer"}]}"""
                        .formatted(EVENT, field));
        return release(
                process,
                TestApp.App.class,
                "--flowable.eventregistry.resource-location=" + events.toUri(),
                "--flowable.pubsub.model-check.ignore=" + ignore);
    }

    /**
     * Publishes an order with the amount in both the {@code amount} and {@code total} fields. Returns the amount that
     * the node of the previous release has booked.
     */
    private Object bookedAmount(int amount) {
        PubSubInboxService inbox = oldNode.getBean(PubSubInboxService.class);
        String body = "{\"auftragId\": \"A-%1$d\", \"amount\": %1$d, \"total\": %1$d}".formatted(amount);
        // Previewing a message makes the node reload the event definitions now, instead of at its next scheduled
        // reload.
        assertThat(inbox.preview(inbox.inboundChannels().get(0), body.getBytes(StandardCharsets.UTF_8), Map.of())
                        .problem())
                .isNull();
        new TestInbox(app.server, oldNode.getBean(DataSource.class)).awaitOutcome(app.server.publish("replies", body));
        return oldNode.getBean(HistoryService.class)
                .createHistoricProcessInstanceQuery()
                .processDefinitionKey("order")
                .variableValueEquals("auftragId", "A-" + amount)
                .includeProcessVariables()
                .singleResult()
                .getProcessVariables()
                .get("booked");
    }

    static class FileByFile {
        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> oneDeploymentPerFile() {
            return engine -> engine.setDeploymentMode("single-resource");
        }
    }

    private void assertRolledBack(String code, Callable<ConfigurableApplicationContext> release) {
        var refusal = assertThatThrownBy(() -> release.call().close()).rootCause();

        assertThat(billsOfANewOrder()).containsExactly("order");
        assertThat(oldNode.getBean(RepositoryService.class)
                        .createDeploymentQuery()
                        .count())
                .isOne();
        refusal.hasMessageContainingAll(code, "rolled back");
    }

    private ConfigurableApplicationContext release(String process) throws IOException {
        return release(process, TestApp.App.class);
    }

    private ConfigurableApplicationContext release(String process, Class<?> beans, String... more) throws IOException {
        Files.writeString(processes.resolve("order.bpmn"), process);
        Stream<String> arguments = Stream.of(
                "--spring.datasource.url=" + database.url(),
                "--flowable.process-definition-location-prefix=" + processes.toUri(),
                "--flowable.cmmn.deploy-resources=false",
                "--flowable.pubsub.model-check.mode=fail");
        return app.run(beans, Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    /**
     * Publishes an order, and returns the keys of the processes that the previous release's node completed for the
     * order.
     */
    private List<String> billsOfANewOrder() {
        String order = UUID.randomUUID().toString();
        String message = app.server.publish("replies", "{\"auftragId\": \"" + order + "\"}");
        new TestInbox(app.server, oldNode.getBean(DataSource.class)).awaitOutcome(message);
        return oldNode
                .getBean(HistoryService.class)
                .createHistoricProcessInstanceQuery()
                .variableValueEquals("auftragId", order)
                .finished()
                .list()
                .stream()
                .map(HistoricProcessInstance::getProcessDefinitionKey)
                .toList();
    }
}
