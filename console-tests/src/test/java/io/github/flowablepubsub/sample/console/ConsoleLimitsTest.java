package io.github.flowablepubsub.sample.console;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the console's lists with one row more than their scripts request. No job runs. */
@Tag("extended")
@Tag("slow")
class ConsoleLimitsTest extends ConsoleFixture {

    private static final ChannelId PAYMENTS = new ChannelId("payments", "");

    /** Each process has this wait, because the console lists only processes that use a channel. */
    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="order">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="fork"/>
                <parallelGateway id="fork"/>
                <sequenceFlow sourceRef="fork" targetRef="wait"/>
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                </extensionElements></intermediateCatchEvent>
                %s
              </process>
            </definitions>
            """;

    private static final String SEND =
            """
            <sequenceFlow sourceRef="fork" targetRef="send"/>
            <serviceTask id="send" flowable:type="send-event"><extensionElements>
              <flowable:eventType>paid</flowable:eventType>
              <flowable:channelKey>receipts</flowable:channelKey>
              <flowable:eventInParameter source="${id}" target="id"/>
            </extensionElements></serviceTask>
            """;

    private RuntimeService runtime;
    private JdbcTemplate database;

    @BeforeAll
    void setUp() {
        start(
                withoutStory(Map.of()),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.model-check.mode=off");
        runtime = app.getBean(RuntimeService.class);
        database = app.getBean(JdbcTemplate.class);
        server.createSubscription("payments-sub", server.createTopic("payments"));
        server.createTopic("receipts");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "paid.event",
                        """
                        {"key": "paid", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
                        """)
                .addString(
                        "payments.channel",
                        """
                        {"key": "payments", "channelType": "inbound", "type": "pubsub", "subscription": "payments-sub",
                         "channelEventKeyDetection": {"fixedValue": "paid"},
                         "policy": {"expectWithin": "P1D", "buffer": {"timeToLive": "PT0S"}}}
                        """)
                .addString(
                        "receipts.channel",
                        """
                        {"key": "receipts", "channelType": "outbound", "type": "pubsub", "topic": "receipts"}
                        """)
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(PAYMENTS));
        browser.open(page);
    }

    @BeforeEach
    void clear() {
        List.of("FLW_PUBSUB_INBOX", "ACT_RU_DEADLETTER_JOB", "ACT_RU_EVENT_SUBSCR")
                .forEach(table -> database.update("delete from " + table));
        inbox.resume(PAYMENTS, "erika", null);
        database.update("delete from FLW_PUBSUB_AUDIT");
    }

    @Test
    void thePagesOfMessagesListEachOnce_andTheOverviewCountsAll() throws IOException {
        publish(51, MessageState.PARKED);

        assertThat(show("/messages", "51 messages")).contains("Retry all 51");
        assertThat(readBothPages("tbody th a")).containsExactlyInAnyOrderElementsOf(keys(51));
        assertThat(unfold("No receiver found")).contains("These are the first 10 of 51.");
    }

    @Test
    void aBacklogCountsTheMessagesThatItDoesNotList() throws IOException {
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        publish(11, MessageState.OPEN);
        database.update("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(hour, -1, RECEIVED_AT_)");

        assertThat(unfold("Backlog")).contains("These are the first 10 of 11.");
    }

    @Test
    void thePagesOfTheAuditTrailListEachActionOnce() throws IOException {
        publish(101, MessageState.PARKED).forEach(message -> inbox.discard(message.seen(), "erika", "test orders"));

        show("/audit", "test orders");

        assertThat(readBothPages("tbody a")).containsExactlyInAnyOrderElementsOf(keys(101));
    }

    @Test
    void thePagesOfABulkOperationListEachMessageOnce() throws IOException {
        publish(101, MessageState.PARKED);
        inbox.discardAll(InboxFilter.PARKED.withChannel("payments"), Long.MAX_VALUE, 101, "erika", "test orders");

        show("/audit", "discarded 101 messages");
        browser.click(By.linkText("Show messages"));
        browser.textWith("Messages of a bulk operation");

        assertThat(readBothPages("tbody a")).containsExactlyInAnyOrderElementsOf(keys(101));
    }

    @Test
    void aGroupOfFailedJobsCountsAndOffersThoseThatItDoesNotList() throws IOException {
        startOrders(51, asynchronousSteps(1));
        deadLetterAllJobs();

        assertThat(unfold("Failed job")).contains("These are the first 50 of 51.");
        browser.click(By.xpath("//button[.='Retry all']"));
        assertThat(browser.textWith("Each runs again")).contains("Retry 51 jobs");
        browser.run("document.querySelector('dialog').close()");
    }

    @Test
    void groupsOfFailedJobsThatAreNotListedAreCounted() throws IOException {
        startOrders(1, asynchronousSteps(1001));
        deadLetterAllJobs();

        assertThat(show("/", "Problems")).contains("These are the 20 largest of 1,001 groups");
        // Selenium needs many seconds for the text of so long a page.
        browser.run("location.hash = '/jobs'");
        soon().until(() -> texts("h2").contains("1,001 failed jobs"));
        assertThat(texts("main > * > p, main > p"))
                .contains("These are the 1,000 largest of 1,001 groups of failed jobs.");
    }

    @Test
    void failedSendsDoNotLinkToAListWithPendingOnes() throws IOException {
        startOrders(2, SEND);
        deadLetterAllJobs();
        runtime.startProcessInstanceByKey("order", Map.of("id", "pending"));

        show("/", "Unsent: Out of retries");
        database.update("delete from ACT_RU_JOB");

        assertThat(texts(".problems a[aria-label*=Unsent]")).isEmpty();
    }

    @Test
    void unsentEventsThatAreNotListedAreCounted() throws IOException {
        startOrders(201, SEND);
        deadLetterAllJobs();

        unfold("Unsent");
        assertThat(texts(".members li")).hasSize(50);
        assertThat(texts(".counts a")).contains("201 Unsent");
        assertThat(show("/sends", "201 unsent events")).contains("These are the first 200");
        assertThat(texts(".cards li")).hasSize(200);
    }

    @Test
    void suspendedInstancesThatAreNotListedAreCounted() throws IOException {
        startOrders(201, "").forEach(runtime::suspendProcessInstanceById);

        assertThat(unfold("Suspended instance")).contains("These are the oldest 10 of 201.");
        assertThat(show("/suspended", "201 suspended instances")).contains("These are the oldest 200 of 201.");
    }

    @Test
    void overdueInstancesThatAreNotListedAreCounted() throws IOException {
        startOrders(201, "");
        database.update("update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -2, CREATED_)");

        unfold("Overdue");

        assertThat(texts(".members tbody tr")).hasSize(10);
        assertThat(texts(".counts a")).contains("201 Overdue");
        assertThat(texts(".problems a[aria-label*=Overdue]")).containsExactly("201");
    }

    /** Returns the texts of the current page of a list, and of its second and last page. */
    private List<String> readBothPages(String selector) {
        List<String> rows = new ArrayList<>(texts(selector));
        browser.click(By.xpath("//a[.='Older']"));
        soon().until(() -> texts(".pages a").equals(List.of("Newest")));
        rows.addAll(texts(selector));
        return rows;
    }

    /** Unfolds a problem of the overview, and returns the text of its members. */
    private String unfold(String problem) throws IOException {
        show("/", "Problems");
        browser.click(By.xpath("//button[@class='unfold'][contains(., '%s')]".formatted(problem)));
        return soon().until(() -> texts(".members:not([hidden]) > td:not([aria-busy])"), found -> !found.isEmpty())
                .get(0);
    }

    private List<InboxMessage> publish(int count, MessageState state) {
        keys(count).forEach(key -> server.publish("payments", "{\"id\": \"%s\"}".formatted(key)));
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state));
        return soon().until(() -> inbox.find(filter, 0, count).messages(), found -> found.size() == count);
    }

    private List<String> startOrders(int count, String branches) {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn20.xml", MODEL.formatted(branches))
                .deploy();
        return keys(count).stream()
                .map(key -> runtime.startProcessInstanceByKey("order", key, Map.of("id", key))
                        .getId())
                .toList();
    }

    private void deadLetterAllJobs() {
        ManagementService jobs = app.getBean(ManagementService.class);
        jobs.createJobQuery().list().forEach(job -> jobs.moveJobToDeadLetterJob(job.getId()));
    }

    private static String asynchronousSteps(int count) {
        return IntStream.range(0, count)
                .mapToObj(step ->
                        """
                        <sequenceFlow sourceRef="fork" targetRef="step%1$d"/>
                        <task id="step%1$d" flowable:async="true"/>
                        """
                                .formatted(step))
                .collect(joining());
    }

    private static List<String> keys(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(number -> "A-" + number).toList();
    }
}
