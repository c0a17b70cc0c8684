package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests the console while an insurance claims process has problems. Covers the instance pages, entering a missing
 * message, and the overview.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
@Tag("slow")
class IncidentTest extends ConsoleFixture {

    private static final String NOTHING_TO_DO = "nothing to do";

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="claims">
              <process id="claim" name="Motor claim">
                <startEvent id="start"/>
                <userTask id="review" name="Review the claim"/>
                <intermediateCatchEvent id="assessed" name="Await assessment"><extensionElements>
                  <flowable:eventType>damageAssessed</flowable:eventType>
                  <flowable:eventCorrelationParameter name="claimId" value="${claim}"/>
                  <flowable:eventOutParameter source="amountInCents" target="amount"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="reserve" flowable:delegateExpression="${step}"/>
                <serviceTask id="notify" name="Notify the customer" flowable:async="true" flowable:delegateExpression="${step}">
                  <extensionElements><flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle></extensionElements>
                </serviceTask>
                <intermediateCatchEvent id="objection" name="Objection period">
                  <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
                </intermediateCatchEvent>
                <sequenceFlow sourceRef="start" targetRef="review"/>
                <sequenceFlow sourceRef="review" targetRef="assessed"/>
                <sequenceFlow sourceRef="assessed" targetRef="reserve"/>
                <sequenceFlow sourceRef="reserve" targetRef="notify"/>
                <sequenceFlow sourceRef="notify" targetRef="objection"/>
                <subProcess id="withdrawal" name="Withdrawal" triggeredByEvent="true">
                  <startEvent id="withdrawn" name="Claim withdrawn" isInterrupting="true"><extensionElements>
                    <flowable:eventType>claimWithdrawn</flowable:eventType>
                    <flowable:eventCorrelationParameter name="claimId" value="${claim}"/>
                  </extensionElements></startEvent>
                  <sequenceFlow sourceRef="withdrawn" targetRef="closed"/>
                  <endEvent id="closed" name="Closed without payment"/>
                </subProcess>
              </process>
            </definitions>
            """;

    /** The exception that a service task throws, keyed by the pair of activity id and insurance claim id. */
    private final Map<List<String>, Exception> failures = new ConcurrentHashMap<>();

    private RuntimeService runtime;

    @BeforeAll
    void setUp() {
        JavaDelegate step = execution -> {
            Exception cause = failures.get(
                    List.of(execution.getCurrentActivityId(), execution.getVariable("claim", String.class)));
            if (cause != null) {
                throw new IllegalStateException("Wrapper text", cause);
            }
        };
        start(
                withoutStory(Map.of("step", step)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.process.async.executor.default-async-job-acquire-wait-time=PT0.2S");
        runtime = app.getBean(RuntimeService.class);
        deployClaims();
        browser.open(page);
        browser.look(1366, "light");
    }

    @Test
    void theOverviewListsTheErrorsOfADeployedModelThatCanLoseAStep() throws IOException {
        RepositoryService models = app.getBean(RepositoryService.class);
        String deployment = models.createDeployment()
                .addString("copy.bpmn20.xml", MODEL.replace("id=\"claim\"", "id=\"copy\""))
                .deploy()
                .getId();
        try {
            soon().until(() -> inbox.modelFindings().toString().contains("copy.bpmn20.xml"));
            show("/overview", "Model error");
            press("Model error");

            assertThat(browser.textWith("CANCELLED_STEP in copy.bpmn20.xml, at notify"))
                    .contains("WAIT_TAKES_MESSAGES in copy.bpmn20.xml, at damageAssessed");
        } finally {
            models.deleteDeployment(deployment);
            soon().until(() -> !inbox.modelFindings().toString().contains("copy.bpmn20.xml"));
        }
    }

    private void deployClaims() {
        server.createTopic("claims");
        server.createSubscription("claims-sub", "claims");
        String key = "{\"name\": \"claimId\", \"type\": \"string\", \"correlationParameter\": true}";
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "damageAssessed.event",
                        "{\"key\": \"damageAssessed\", \"payload\": [" + key
                                + ", {\"name\": \"amountInCents\", \"type\": \"long\"}]}")
                .addString("claimWithdrawn.event", "{\"key\": \"claimWithdrawn\", \"payload\": [" + key + "]}")
                .addString(
                        "claims.channel",
                        """
                        {"key": "claims", "channelType": "inbound", "type": "pubsub", "subscription": "claims-sub",
                         "channelEventKeyDetection": {"jsonField": "type"},
                         "policy": {"expectWithin": "P1D", "retry": {"initialDelay": "PT1H", "maxDelay": "PT1H"}}}
                        """)
                .addString("claim.bpmn20.xml", MODEL)
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(new ChannelId("claims", "")));
    }

    private String startClaim(String claim) {
        return runtime.startProcessInstanceByKey("claim", Map.of("claim", claim))
                .getId();
    }

    private String review(String instance) {
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        return instance;
    }

    private String overdueClaim(String claim) {
        String instance = review(startClaim(claim));
        app.getBean(JdbcTemplate.class)
                .update(
                        "update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(hour, -26, CREATED_) where PROC_INST_ID_ = ?",
                        instance);
        return instance;
    }

    private static String body(String event, String claim) {
        return "{\"type\": \"%s\", \"claimId\": \"%s\", \"amountInCents\": 900}".formatted(event, claim);
    }

    private InboxMessage publish(String body, Predicate<InboxMessage> condition) {
        String id = server.publish("claims", body);
        InboxFilter filter = new InboxFilter(
                List.of(MessageState.values()), "claims", null, null, null, null, id, null, null, null, false);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> found.stream()
                        .anyMatch(condition))
                .get(0);
    }

    private InboxMessage publish(String body, MessageState state) {
        return publish(body, message -> message.state() == state);
    }

    private InboxMessage assess(String claim, MessageState state) {
        return publish(body("damageAssessed", claim), state);
    }

    private void discard(InboxMessage message) {
        soon().until(() -> {
            inbox.discard(inbox.get(message.id()).orElseThrow().seen(), "erika", "cleanup");
            return inbox.get(message.id()).orElseThrow().state() == MessageState.DISCARDED;
        });
    }

    private String diagnosis(String claim) throws IOException {
        show("/search?q=" + claim, "Timeline");
        return texts(".diagnosis").get(0);
    }

    private void press(String text) {
        browser.click(By.xpath("(//main | //dialog)//button[text()='%1$s' or @aria-label='%1$s']".formatted(text)));
    }

    @Test
    @Order(1)
    void theOrderPageShowsAMessageWithADifferentlySpelledCorrelationKeyAsAPossibleMatch() throws IOException {
        review(startClaim("CLM-1025"));
        assess("CLM-1026", MessageState.WAITING);
        assertThat(diagnosis("CLM-1025")).contains("It has waited since").doesNotContain(NOTHING_TO_DO, "CLM-1026");

        assess("CLM1025", MessageState.WAITING);
        assess("CLM-1025 ", MessageState.WAITING);
        assertThat(diagnosis("CLM-1025"))
                .contains("waiting under the key CLM1025. That may be", "under the key CLM-1025␣")
                .doesNotContain(NOTHING_TO_DO, "CLM-1026");
        browser.wholePictures("order-doubts");

        browser.click(By.linkText("Open that message"));
        browser.textWith("Edit to this key");
        assertThat(browser.run("return document.title")).asString().startsWith("CLM1025, row ");
        press("Discard");
        browser.textWith("Discard the message damageAssessed for CLM1025\\?");
        browser.run("history.back()");
        assertThat(browser.textWith("This instance waits for")).doesNotContain("Discard the message");
    }

    @Test
    @Order(2)
    void theOrderPageCountsAndLinksParkedMessagesWithoutACorrelationKey() throws IOException {
        review(startClaim("CLM-2001"));
        List<InboxMessage> keyless = List.of(
                publish("{\"type\": \"damageAssessed\", \"claim_id\": \"CLM-2001\"}", MessageState.PARKED),
                publish("<html>", MessageState.PARKED));

        assertThat(diagnosis("CLM-2001"))
                .contains("2 messages of channel claims are parked without a key. One of them may be")
                .doesNotContain(NOTHING_TO_DO);
        browser.click(By.linkText("Show them"));
        browser.textWith("\n2 messages\n.*Without a key");
        keyless.forEach(this::discard);
    }

    @Test
    @Order(3)
    void theOrderPageWarnsIfTwoInstancesOfAProcessRunForTheSameKey() throws IOException {
        review(startClaim("CLM-3001"));
        review(startClaim("CLM-3001"));

        assertThat(diagnosis("CLM-3001"))
                .contains("2 instances of Motor claim run for the key CLM-3001")
                .doesNotContain(NOTHING_TO_DO);
    }

    @Test
    @Order(4)
    void thePageOfAnEndedInstanceNamesItsEndEvent_andOffersToDiscardALateMessage() throws IOException {
        startClaim("CLM-4001");
        publish(body("claimWithdrawn", "CLM-4001"), MessageState.DONE);
        assertThat(diagnosis("CLM-4001"))
                .endsWith("in the sub-process “Withdrawal”, with the end event “Closed without payment”.");

        long late = assess("CLM-4001", MessageState.WAITING).id();
        assertThat(diagnosis("CLM-4001"))
                .startsWith("The message damageAssessed came after the end of this instance.")
                .contains("such as a refund")
                .doesNotContain("buffered");
        assertThat(texts("main .main")).as("no action is recommended").isEmpty();
        browser.wholePictures("order-late");
        press("Discard the message");
        browser.type(By.name("why"), "withdrawn\n");
        browser.textWith("The message was discarded");
        assertThat(inbox.get(late).orElseThrow().state()).isEqualTo(MessageState.DISCARDED);
    }

    @Test
    @Order(5)
    void theOrderPageListsMainFlowWaitsBeforeEventSubProcesses_andRefreshesItself() throws IOException {
        String instance = startClaim("CLM-5001");
        assertThat(show("/search?q=CLM-5001", "Timeline"))
                .contains("Motor claim began to wait for the user task “Review the claim”");
        assertThat(texts("[aria-label='Waiting now'] tbody th")).containsExactly("Review the claim", "Claim withdrawn");

        review(instance);
        assess("CLM-5001", MessageState.DONE);
        browser.textWith("Motor claim began to wait for the timer “Objection period”");
        assertThat(texts("[aria-label='Waiting now'] tbody th")).containsExactly("Objection period", "Claim withdrawn");
    }

    @Test
    @Order(6)
    void thePageOfAWaitingMessageShowsAnInstanceThatBeganWaitingWhileItsCorrelationKeyWasNull() throws IOException {
        String instance = review(runtime.startProcessInstanceByKey("claim", Collections.singletonMap("claim", null))
                .getId());
        runtime.setVariable(instance, "claim", "CLM-6001");

        show(
                "/" + assess("CLM-6001", MessageState.WAITING).id(),
                "Waiting with a null key.*has the value CLM-6001 now");
        runtime.deleteProcessInstance(instance, "withdrawn");
    }

    @Test
    @Order(7)
    void aDoubleClickEntersAMissingMessageOnce_andTheLateRealMessageLinksToTheEntry() throws IOException {
        String instance = overdueClaim("CLM-7001");
        assertThat(diagnosis("CLM-7001")).startsWith("The message damageAssessed has been overdue");
        press("Enter the message damageAssessed");
        assertThat(browser.textWith("Enter the message damageAssessed for CLM-7001"))
                .contains("the first message with this event and key is parked as a conflict");
        By amount = By.cssSelector("dialog fieldset label:last-child input");
        browser.type(amount, "1.200,50");
        press("Preview");
        browser.textWith("amountInCents must be a whole number without separators");
        assertThat(texts("dialog button:enabled:not([type=button])"))
                .as("buttons that the Enter key can press")
                .containsExactly("Preview");
        assertThat(texts("dialog .main:disabled")).hasSize(1);

        browser.type(amount, Keys.chord(Keys.CONTROL, "a") + "120050");
        press("Preview");
        browser.textWith("Matches CLM-7001 at Await assessment");
        browser.type(By.name("why"), "The assessor confirmed it by phone");
        browser.wholePictures("enter");
        Accessibility.check(browser);
        browser.look(1280, 640, "light");
        browser.picture("console-enter", 640);
        browser.run("const save = document.querySelector('dialog .main'); save.click(); save.click()");

        browser.textWith("The message was entered.*erika entered the message: The assessor confirmed it by phone");
        browser.textWith("damageAssessed triggered Motor claim");
        assertThat(runtime.getVariable(instance, "amount")).isEqualTo(120050L);
        assertThat(inbox.audit(Long.MAX_VALUE, 10))
                .filteredOn(entry -> entry.action().equals("ENTER"))
                .hasSize(1);

        show("/" + assess("CLM-7001", MessageState.WAITING).id(), "with this event and key was entered by erika");
        browser.wholePictures("message-real");
        browser.click(By.linkText("Open the entered message"));
        browser.textWith("It was delivered at .*This message was entered by erika at");
    }

    @Test
    @Order(8)
    void theOverviewShowsFiveKindsOfProblemOnALaptopScreenWithoutScrolling() throws IOException {
        List<String> customers = List.of("ann", "bob", "cem", "dia", "eva", "fay");
        for (int i = 0; i < customers.size(); i++) {
            String address = customers.get(i) + "@example.com";
            failures.put(List.of("notify", "CLM-810" + i), new ConnectException("The mail server refused " + address));
            failures.put(List.of("reserve", "CLM-820" + i), new IllegalArgumentException("No account for " + address));
            review(startClaim("CLM-810" + i));
            review(startClaim("CLM-820" + i));
            assess("CLM-810" + i, MessageState.DONE);
            publish(body("damageAssessed", "CLM-820" + i), message -> "PROCESS_FAILED".equals(message.reason()));
        }
        publish("<html>", MessageState.PARKED);
        assess("CLM-3001", MessageState.PARKED);
        overdueClaim("CLM-8301");
        overdueClaim("CLM-8302");
        runtime.suspendProcessInstanceById(
                runtime.startProcessInstanceByKey("claim", "CLM-8401", Map.of("claim", "CLM-8401"))
                        .getId());
        soon().until(() -> inbox.failedJobs(1).counts().deadLettered() == customers.size());

        // The viewport of a 1366x768 laptop screen, less about 130 pixels for the browser's toolbars.
        browser.look(1366, 640, "light");
        assertThat(show("/overview", "Problems.*Inbound channels")).doesNotContain("Wrapper text", "No receiver found");
        assertThat(browser.run("return document.documentElement.scrollHeight")).isEqualTo(640L);
        browser.picture("console", 572);
        assertThat(texts(".counts .needed"))
                .containsExactly("2 Parked", "6 Failing", "6 Failed jobs", "2 Overdue", "1 Suspended");
        assertThat(texts(".counts a:not(.needed)")).containsExactly("0 Unsent", "0 Stranded", "5 Waiting messages");
        assertThat(texts(".problems > tbody > tr:first-child"))
                .satisfiesExactly(
                        row -> assertThat(row).contains("6 Failed job", "ConnectException", "Notify the customer"),
                        row -> assertThat(row).startsWith("1 Parked").endsWith("Retry all Discard all"),
                        row -> assertThat(row).startsWith("1 Parked"),
                        row -> assertThat(row)
                                .contains("6 Failing", "No account for ann", "reserve")
                                .endsWith("Retry all"),
                        row -> assertThat(row).contains("2 Overdue", "Await assessment"),
                        row -> assertThat(row).contains("1 Suspended", "Motor claim"));
        browser.wholePictures("incident");

        browser.run("document.querySelectorAll('.unfold').forEach(button => button.click())");
        browser.textWith("refused fay@example.com.*No account for fay@example.com.*CLM-8302.*CLM-8401");
        browser.wholePictures("incident-unfolded");
        Accessibility.check(browser);

        failures.clear();
        browser.click(By.cssSelector("[aria-label^='Retry all: Failing']"));
        browser.textWith("Retry 6 failing messages of channel claims, with reason “Process failed”, at reserve\\?");
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith("6 messages were retried");
    }

    @Test
    @Order(9)
    void eachCountOnTheOverviewLinksToItsList_andTheMessageListCanBeFilteredByAge() throws IOException {
        app.getBean(JdbcTemplate.class)
                .update(
                        "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(day, -2, RECEIVED_AT_) where REASON_ = 'AMBIGUOUS'");
        Map<String, String> lists = Map.of(
                "Failed jobs", "6 failed jobs.*Notify the customer",
                "Unsent", "0 unsent events",
                "Overdue", "2 overdue instances.*CLM-8301",
                "Suspended", "1 suspended instance.*Motor claim");
        for (var list : lists.entrySet()) {
            show("/overview", "Problems");
            browser.click(By.xpath("//ul[@aria-label='Counts']//a[contains(., '%s')]".formatted(list.getKey())));
            browser.textWith(list.getValue());
            browser.wholePictures("list-" + list.getKey().replace(' ', '-'));
        }

        show("/messages?state=PARKED", "\n2 messages\n");
        assertThat(texts("main .brief")).hasSize(2).anyMatch(error -> error.contains("JSON"));
        browser.wholePictures("messages-errors");
        browser.click(By.xpath("//select[@name='newerThan']/option[text()='1 hour']"));
        assertThat(browser.textWith("\n1 message\n")).doesNotContain("CLM-3001");
        assertThat(browser.run("return document.title")).isEqualTo("Messages – Pub/Sub inbox");
    }

    @Test
    @Order(10)
    void htmlInAManuallyEnteredMessageIsEscaped() throws IOException {
        String instance = review(startClaim("<i>CLM</i>-9001"));
        show("/search?q=" + instance, "Timeline");
        press("Enter the message damageAssessed for <i>CLM</i>-9001");
        press("Preview");
        browser.textWith("Matches <i>CLM</i>-9001");
        assertThat(texts("i")).isEmpty();

        browser.type(By.name("why"), "<i>by phone</i>\n");
        browser.textWith("erika entered the message: <i>by phone</i>");
        assertThat(texts("i")).isEmpty();
    }

    @Test
    @Order(11)
    void theEntryFormTakesARawBodyForAnXmlChannel_andWarnsIfTheMessageIsAlreadyInTheInbox() throws IOException {
        server.createTopic("assessors");
        server.createSubscription("assessors-sub", "assessors");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "assessors.channel",
                        """
                        {"key": "assessors", "channelType": "inbound", "type": "pubsub", "subscription": "assessors-sub",
                         "deserializerType": "xml", "channelEventKeyDetection": {"fixedValue": "damageAssessed"}}
                        """)
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(new ChannelId("assessors", "")));
        review(startClaim("CLM-3002"));
        review(startClaim("CLM-3002"));
        show("/search?q=CLM-3002", "Timeline");
        press("Enter the message damageAssessed for CLM-3002");
        browser.textWith("have the format xml");
        assess("CLM-3002", MessageState.PARKED);
        browser.click(By.xpath("//dialog//option[text()='claims']"));
        browser.textWith("already in the inbox, and is parked.*claimId string, key");
        press("Preview");
        browser.textWith("would be parked as AMBIGUOUS");
        press("Cancel");

        show("/search?q=CLM-8301", "Timeline");
        press("Enter the message damageAssessed for CLM-8301");
        browser.type(
                By.name("payload"), "<report><claimId>CLM-8301</claimId><amountInCents>75</amountInCents></report>");
        press("Preview");
        browser.textWith("Matches CLM-8301");
        browser.wholePictures("enter-typed");
        browser.type(By.name("why"), "by letter\n");
        browser.textWith("The message was entered");
        soon().until(() -> inbox.search("CLM-8301").waiting().stream().allMatch(WaitingInstance::optional));
    }

    @Test
    @Order(12)
    void theEditPreviewWarnsIfTheEditRemovesTheMessagesCorrelationKey() throws IOException {
        show("/" + assess("CLM-9101", MessageState.WAITING).id(), "Edit and retry");
        press("Edit and retry");
        browser.type(By.name("payload"), Keys.chord(Keys.CONTROL, "a") + "{\"type\": \"damageAssessed\"}");
        press("Preview");

        browser.textWith("This edit removes the key CLM-9101");
        browser.wholePictures("edit-no-key");
        press("Cancel");
    }

    @Test
    @Order(13)
    void aFailingExternalWorkerJobIsOnTheOverview_andIsRetriedFromThere() throws IOException {
        String model = MODEL.replace("id=\"claim\" name=\"Motor claim\"", "id=\"glass\" name=\"Glass claim\"")
                .replace(
                        "<userTask id=\"review\" name=\"Review the claim\"/>",
                        "<serviceTask id='review' name='Check for fraud' flowable:type='external-worker' flowable:topic='fraud'/>");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("glass.bpmn20.xml", model)
                .deploy();
        runtime.startProcessInstanceByKey("glass", "CLM-9201", Map.of("claim", "CLM-9201"));
        ManagementService jobs = app.getBean(ManagementService.class);
        var acquisition = jobs.createExternalWorkerJobAcquireBuilder().topic("fraud", Duration.ofHours(1));
        String job = acquisition.acquireAndLock(1, "worker").get(0).getId();
        jobs.createExternalWorkerJobFailureBuilder(job, "worker")
                .errorMessage("The fraud service is unavailable")
                .retryTimeout(Duration.ofHours(1))
                .fail();

        show("/overview", "Failed job: Being retried\\s+The fraud service is unavailable\\s+Check for fraud");
        show("/jobs", "Glass claim");
        browser.run("document.querySelectorAll('.unfold').forEach(button => button.click())");
        browser.textWith("refused fay@example.com.*CLM-9201");
        browser.wholePictures("jobs-unfolded");

        show("/overview", "Glass claim");
        press("Retry all: Check for fraud in Glass claim");
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith("1 job was retried");
        assertThat(acquisition.acquireAndLock(1, "worker")).hasSize(1);
    }
}
