package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Follows docs/migrated-instances.md after a release with a typo in its model, and counts the bookings. */
@Tag("extended")
@Tag("slow")
class FaultyVersionTest extends ConsoleFixture {
    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="order" name="Order">
                <startEvent id="start"/>
                <receiveTask id="awaitPayment" name="Await payment">
                  <extensionElements>
                    <flowable:eventType>paid</flowable:eventType>
                    <flowable:eventCorrelationParameter name="id" value="${id}"/>
                  </extensionElements>
                </receiveTask>
                <serviceTask id="book" name="Book" flowable:async="true" flowable:delegateExpression="${%s}">
                  <extensionElements>
                    <flowable:failedJobRetryTimeCycle>R1/PT1S</flowable:failedJobRetryTimeCycle>
                  </extensionElements>
                </serviceTask>
                <sequenceFlow sourceRef="start" targetRef="awaitPayment"/>
                <sequenceFlow sourceRef="awaitPayment" targetRef="book"/>
              </process>
            </definitions>
            """;

    private static final String EVENT =
            """
            {"key": "paid", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
            """;

    private static final String CHANNEL =
            """
            {"key": "paid", "channelType": "inbound", "type": "pubsub", "subscription": "paid-sub",
             "channelEventKeyDetection": {"fixedValue": "paid"}}
            """;

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private ProcessEngine processEngine;
    private RuntimeService runtimeService;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> bookings.add(execution.getProcessInstanceBusinessKey());
        start(
                withoutStory(Map.of("book", book)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false");
        processEngine = app.getBean(ProcessEngine.class);
        runtimeService = processEngine.getRuntimeService();
        server.createSubscription("paid-sub", server.createTopic("paid"));
        processEngine
                .getRepositoryService()
                .createDeployment()
                .addString("paid.event", EVENT)
                .addString("paid.channel", CHANNEL)
                .deploy();
        browser.open(page);
    }

    @Test
    void theOrdersOfAFaultyVersionAreFoundBeforeTheyFail() throws IOException {
        deploy("book");
        begin(0, 4);
        deploy("bok");
        begin(4, 16);
        pay(4, 10);
        soon().until(() -> inbox.failedJobs(1).counts().deadLettered() == 6);
        assertThat(show("/jobs", "6 failed jobs")).doesNotContain("(version");
        String corrected = deploy("book");
        begin(16, 200);

        assertThat(show("/jobs", "6 failed jobs")).contains("Order (version 2 of 3)");
        browser.click(By.className("unfold"));
        soon().untilAsserted(
                        () -> assertThat(texts(".members .version")).hasSize(6).containsOnly("(version 2 of 3)"));
        browser.wholePictures("version-jobs");
        show("/waiting", "194 waiting instances");
        assertThat(texts(".version"))
                .hasSize(10)
                .filteredOn("(version 2 of 3)"::equals)
                .hasSize(6);
        browser.wholePictures("version-waiting");
        assertThat(show("/search?q=A-15", "Timeline")).contains("Order (version 2 of 3)");
        browser.wholePictures("version-order");

        assertThat(runtimeService.createExecutionQuery().activityId("book").count())
                .as("the manual's reason to filter in Java")
                .isZero();
        assertThat(migrateByTheManual(corrected)).hasSize(12);

        assertThat(show("/search?q=A-15", "Timeline")).doesNotContain("(version");
        show("/waiting", "194 waiting instances");
        assertThat(texts(".version")).hasSize(4).containsOnly("(version 1 of 3)");
        assertThat(show("/jobs", "6 failed jobs")).doesNotContain("(version");
        browser.click(By.xpath("//button[.='Retry all']"));
        browser.textWith("Reason, for the audit trail");
        browser.type(By.name("why"), "migrated\n");
        browser.textWith("6 jobs were retried");
        pay(0, 4);
        pay(10, 200);
        soon().until(() -> runtimeService.createProcessInstanceQuery().count() == 0);
        assertThat(bookings).hasSize(200).doesNotHaveDuplicates();
    }

    @Test
    void theManualHasTheTestedQuery() throws IOException {
        Path source = Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java");
        assertThat(Files.readString(source))
                .containsIgnoringWhitespaces(Manual.block("docs/migrated-instances.md", "java: choose-instances"));
    }

    private Set<String> migrateByTheManual(String correctedDefinitionId) {
        List<String> activities = Arrays.asList("awaitPayment", "book");
        Set<String> chosenInstanceIds =
                runtimeService
                        .createExecutionQuery()
                        .processDefinitionKey("order")
                        .processDefinitionVersion(2)
                        .list()
                        .stream()
                        .filter(token -> activities.contains(token.getActivityId()))
                        .map(Execution::getProcessInstanceId)
                        .collect(Collectors.toSet());
        for (String instanceId : chosenInstanceIds) {
            processEngine
                    .getProcessMigrationService()
                    .createProcessInstanceMigrationBuilder()
                    .migrateToProcessDefinition(correctedDefinitionId)
                    .migrate(instanceId);
        }
        return chosenInstanceIds;
    }

    /** Deploys the next version, whose booking step calls this bean. Returns the definition's id. */
    private String deploy(String bean) {
        var repository = processEngine.getRepositoryService();
        repository
                .createDeployment()
                .addString("order.bpmn20.xml", MODEL.formatted(bean))
                .deploy();
        return repository
                .createProcessDefinitionQuery()
                .latestVersion()
                .singleResult()
                .getId();
    }

    private void begin(int from, int to) {
        IntStream.range(from, to)
                .forEach(i -> runtimeService.startProcessInstanceByKey("order", "A-" + i, Map.of("id", "A-" + i)));
    }

    private void pay(int from, int to) {
        IntStream.range(from, to).forEach(i -> server.publish("paid", "{\"id\": \"A-" + i + "\"}"));
    }
}
