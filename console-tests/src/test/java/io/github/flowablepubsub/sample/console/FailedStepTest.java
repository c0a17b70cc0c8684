package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.repository.DeploymentBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests what the console shows and advises when an overdue message arrives, but the next process step fails because of
 * a typo in the model, or never runs.
 */
@Tag("extended")
@Tag("slow")
class FailedStepTest extends ConsoleFixture {

    private static final String MIGRATE = "If you fix the model, running instances keep the old version";

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn"
                xmlns:b="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"
                xmlns:di="http://www.omg.org/spec/DD/20100524/DI" targetNamespace="shop">
              <process id="invoice" name="Invoice">
                <startEvent id="start"/>
                <receiveTask id="wait" name="Await payment"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                </extensionElements></receiveTask>
                <serviceTask id="book" name="Book" flowable:async="false" flowable:delegateExpression="${typo}">
                  <extensionElements>
                    <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
                  </extensionElements>
                </serviceTask>
                <sequenceFlow id="toWait" sourceRef="start" targetRef="wait"/>
                <sequenceFlow id="toBook" sourceRef="wait" targetRef="book"/>
              </process>
              <b:BPMNDiagram><b:BPMNPlane bpmnElement="invoice">
                <b:BPMNShape bpmnElement="start"><dc:Bounds x="0" y="25" width="30" height="30"/></b:BPMNShape>
                <b:BPMNShape bpmnElement="wait"><dc:Bounds x="80" y="0" width="120" height="80"/></b:BPMNShape>
                <b:BPMNShape bpmnElement="book"><dc:Bounds x="250" y="0" width="120" height="80"/></b:BPMNShape>
                <b:BPMNEdge bpmnElement="toWait"><di:waypoint x="30" y="40"/><di:waypoint x="80" y="40"/></b:BPMNEdge>
                <b:BPMNEdge bpmnElement="toBook"><di:waypoint x="200" y="40"/><di:waypoint x="250" y="40"/></b:BPMNEdge>
              </b:BPMNPlane></b:BPMNDiagram>
            </definitions>
            """;

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private ProcessEngine engine;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> bookings.add(execution.getVariable("id", String.class));
        JavaDelegate broken =
                execution -> bookings.add(execution.getVariable("customer").toString());
        start(
                withoutStory(Map.of("book", book, "broken", broken)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.process.async.executor.default-async-job-acquire-wait-time=PT0.2S",
                "--flowable.pubsub.policy.expect-within=1ms");
        engine = app.getBean(ProcessEngine.class);
        DeploymentBuilder files = engine.getRepositoryService().createDeployment();
        addChannel(files, "bank", "paid", "'initialDelay': 'PT1H', 'maxDelay': 'PT1H'");
        addChannel(files, "card", "charged", "'giveUpAfter': 'PT0.001S'");
        addChannel(files, "north", "shipped", "");
        addChannel(files, "south", "shipped", "");
        files.deploy();
        soon().until(() -> inbox.inboundChannels().size() == 4);
        publish("bank", "{}", MessageState.DISCARDED, Reason.FILTERED);
        browser.open(page);
    }

    @Test
    void afterAFailedDeliveryTheDiagramMarksTheFailedStep_andNoLongerShowsTheWaitAsOverdue() throws IOException {
        begin(MODEL, "I-1");
        search("I-1");
        assertThat(badges()).isEqualTo(List.of("wait: 1 overdue"));

        long row = pay("bank", "I-1", MessageState.OPEN);

        search("I-1");
        assertThat(badges()).isEqualTo(List.of("book: 1 failed", "wait: 1 waiting"));
        browser.wholePictures("failed-step");
        show("/" + row, "Timeline");
        assertThat(badges()).isEqualTo(List.of("book: 1 failed", "wait: 1 waiting"));
        browser.wholePictures("failed-step-message");
    }

    @Test
    void onlyTheLastErrorShowsTheLineOfTheFailedStep() throws IOException {
        begin(MODEL.replace("${typo}", "${broken}"), "I-9");
        long row = pay("bank", "I-9", MessageState.OPEN);

        assertThat(show("/" + row, "Timeline"))
                .containsPattern("(?s)Last error.*NullPointerException.*at \\S+\\(FailedStepTest\\.java:\\d+\\)");
        browser.wholePictures("stack-trace");
        String request = "fetch(location.origin + '/actuator/pubsubinbox/" + row + "')";
        assertThat(browser.run("return " + request + ".then((found) => found.json()).then(({ error }) => error)"))
                .asString()
                .contains("NullPointerException")
                .doesNotContain("FailedStepTest.java");
        assertThat(show("/messages?state=OPEN", "I-9")).doesNotContain("FailedStepTest.java");
    }

    @Test
    void aFailedJobShowsTheLineOfItsStep() throws IOException {
        String instance =
                begin(MODEL.replace("${typo}", "${broken}").replace("async=\"false\"", "async=\"true\""), "I-10");
        server.publish("bank", "{\"id\": \"I-10\"}");
        soon().until(() -> !inbox.search(instance).failedJobs().isEmpty());

        search("I-10");

        assertThat(texts("pre.frames"))
                .singleElement()
                .asString()
                .containsPattern("^at \\S+\\(FailedStepTest\\.java:\\d+\\)");
        browser.wholePictures("job-stack-trace");
        engine.getRuntimeService().deleteProcessInstance(instance, "other tests count the failed jobs");
    }

    @Test
    void theOverviewLeadsToALateJobAndItsLock() throws IOException {
        var executor = engine.getProcessEngineConfiguration().getAsyncExecutor();
        JdbcTemplate sql = app.getBean(JdbcTemplate.class);
        String instance =
                begin(MODEL.replace("${typo}", "${book}").replace("async=\"false\"", "async=\"true\""), "I-11");
        executor.shutdown();
        try {
            server.publish("bank", "{\"id\": \"I-11\"}");
            soon().until(() -> !inbox.search(instance).pendingJobs().isEmpty());
            assertThat(search("I-11")).contains("No executor has taken the job.");
            assertThat(texts(".diagnosis.problem")).isEmpty();
            browser.wholePictures("pending-job");
            assertThat(show("/", "Problems")).doesNotContain("Late job");

            sql.update("update ACT_RU_JOB set CREATE_TIME_ = dateadd(minute, -40, CREATE_TIME_)");
            show("/", "Late job");
            browser.click(By.xpath("//button[.='Late job']"));
            browser.textWith("No executor has taken the job");
            browser.wholePictures("late-job-overview");
            browser.click(By.linkText("I-11"));
            assertThat(browser.textWith("The step “Book” has been due since")).contains("async executor is active");

            sql.update("update ACT_RU_EXECUTION set LOCK_TIME_ = dateadd(minute, 20, now()) where ID_ = ?", instance);
            assertThat(search("I-11")).contains("The instance is locked until").doesNotContain("No executor");
            sql.update("update ACT_RU_JOB set LOCK_EXP_TIME_ = dateadd(minute, 20, now())");
            assertThat(search("I-11"))
                    .contains("The job is locked until", "may be running")
                    .doesNotContain("instance is locked");
            assertThat(texts(".diagnosis button")).isEmpty();
            browser.wholePictures("late-job");
        } finally {
            engine.getRuntimeService().deleteProcessInstance(instance, "the test is over");
            executor.start();
        }
    }

    @Test
    void ifAModelHasNoDiagramLayoutItsFailedStepIsShownInATable() throws IOException {
        begin(MODEL.replaceAll("(?s)<b:BPMNDiagram>.*</b:BPMNDiagram>", ""), "I-2");
        pay("bank", "I-2", MessageState.OPEN);

        search("I-2");

        assertThat(texts("[aria-label=Tokens] tbody tr")).containsExactly("Await payment 1 waiting", "book 1 failed");
    }

    @Test
    void theOrderPageMentionsFilteredMessagesOnlyWhileTheAwaitedMessageIsMissing() throws IOException {
        begin(MODEL, "I-3");
        assertThat(search("I-3")).contains("Channel bank has filtered out");

        pay("bank", "I-3", MessageState.OPEN);

        assertThat(search("I-3")).doesNotContain("filtered out");
    }

    @Test
    void theOrderPageOmitsFilteredMessagesIfSeveralChannelsCanCarryTheAwaitedEvent() throws IOException {
        begin(MODEL.replace(">paid<", ">shipped<"), "I-4");

        assertThat(search("I-4")).contains("has been overdue").doesNotContain("filtered out");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void migratingToAFixedModelAndRetryingAFailedDeliveryBooksTheOrderOnce(boolean parked) throws IOException {
        String key = parked ? "I-5" : "I-6";
        String model = parked ? MODEL.replace(">paid<", ">charged<") : MODEL;
        String instance = begin(model, key);
        long row = parked ? pay("card", key, MessageState.PARKED) : pay("bank", key, MessageState.OPEN);
        assertThat(search(key)).contains(MIGRATE);
        assertThat(show("/" + row, "Timeline")).contains(MIGRATE);

        fixAndMigrate(model, instance);
        show("/" + row, "Timeline");
        retry();

        assertBookedOnce(key, instance);
    }

    @Test
    void migratingToAFixedModelAndRetryingAFailedJobBooksTheOrderOnce() throws IOException {
        String model = MODEL.replace("async=\"false\"", "async=\"true\"");
        String instance = begin(model, "I-7");
        server.publish("bank", "{\"id\": \"I-7\"}");
        soon().until(() -> inbox.failedJobs(1).counts().deadLettered() == 1);
        assertThat(search("I-7")).contains(MIGRATE);
        browser.wholePictures("failed-step-job");

        fixAndMigrate(model, instance);
        retry();

        assertBookedOnce("I-7", instance);
    }

    @Test
    void theConsoleExplainsThatAMessageHasNoInstance_andWarnsThatDiscardingItCannotBeUndone() throws IOException {
        long row = publish("bank", "{\"id\": \"I-8\"}", MessageState.WAITING, Reason.NO_MATCH);

        assertThat(search("I-8"))
                .contains("The message paid has arrived, but no instance with this key was found.")
                .contains("The message is buffered until an instance waits for event paid with key I-8.");
        browser.wholePictures("no-instance");
        show("/" + row, "Timeline");
        browser.click(By.xpath("//button[.='Discard']"));
        assertThat(browser.textWith("No process will receive it")).contains("The console can't undo a discard.");
        browser.wholePictures("discard");
    }

    private void addChannel(DeploymentBuilder files, String channel, String event, String retry) {
        server.createSubscription(channel + "-sub", server.createTopic(channel));
        files.addString(
                event + ".event",
                """
                {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
                """
                        .formatted(event));
        files.addString(
                channel + ".channel",
                """
                {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
                 "channelEventKeyDetection": {"fixedValue": "%2$s"}, "eventFilter": [{"path": "/id"}],
                 "policy": {"retry": {%3$s}}}
                """
                        .formatted(channel, event, retry.replace('\'', '"')));
    }

    private String deploy(String model) {
        var repository = engine.getRepositoryService();
        String deployment = repository
                .createDeployment()
                .addString("invoice.bpmn20.xml", model)
                .deploy()
                .getId();
        return repository
                .createProcessDefinitionQuery()
                .deploymentId(deployment)
                .singleResult()
                .getId();
    }

    private String begin(String model, String key) {
        return engine.getRuntimeService()
                .startProcessInstanceById(deploy(model), Map.of("id", key))
                .getId();
    }

    private void fixAndMigrate(String model, String instance) {
        engine.getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(deploy(model.replace("${typo}", "${book}")))
                .migrate(instance);
    }

    private void retry() {
        browser.click(By.cssSelector(".diagnosis button.main"));
        browser.click(By.cssSelector("dialog button.main"));
    }

    private void assertBookedOnce(String key, String instance) {
        var running = engine.getRuntimeService().createProcessInstanceQuery().processInstanceId(instance);
        soon().until(() -> running.count() == 0);
        assertThat(bookings).containsOnlyOnce(key);
    }

    private long pay(String channel, String key, MessageState state) {
        return publish(channel, "{\"id\": \"" + key + "\"}", state, Reason.PROCESS_FAILED);
    }

    private long publish(String channel, String body, MessageState state, Reason reason) {
        InboxFilter filter = InboxFilter.UNFINISHED
                .withStates(List.of(state))
                .withReason(reason)
                .withChannel(channel)
                .withKeys(null, null, server.publish(channel, body));
        return soon().until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }

    private String search(String key) throws IOException {
        return show("/search?q=" + key, "Timeline");
    }

    private Object badges() {
        return Objects.requireNonNull(browser.run("return [...document.querySelectorAll('.overlay-badge')]"
                + ".map(each => each.dataset.bpmnId.replace('id-', '') + ': ' + each.textContent.trim()).sort()"));
    }
}
