package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.repository.DeploymentBuilder;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests the console's advice for contracts paid in instalments, where a duplicate payment message looks like the next
 * instalment.
 */
@Tag("extended")
@Tag("slow")
class InstalmentAdviceTest extends ConsoleFixture {

    private static final ChannelId PAYMENTS = new ChannelId("paid", "");
    private static final String LATER = "A later message with this event and key was delivered";

    private static final String MODELS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="contract" name="Contract">
                <startEvent id="start"/>
                <receiveTask id="wait" name="Await instalment">%1$s</receiveTask>
                <boundaryEvent id="reminder" attachedToRef="wait">%4$s</boundaryEvent>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <sequenceFlow sourceRef="reminder" targetRef="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="book"/>
                <sequenceFlow sourceRef="book" targetRef="wait"/>
              </process>
              <process id="bonus" name="Bonus">
                <startEvent id="bonusStart"/>
                <receiveTask id="points" name="Await points">%1$s</receiveTask>
                <sequenceFlow sourceRef="bonusStart" targetRef="points"/>
              </process>
              <process id="tariff" name="Tariff">
                <startEvent id="tariffStart"/>
                <receiveTask id="price" name="Await price">%3$s</receiveTask>
                <serviceTask id="bookPrice" flowable:delegateExpression="${book}"/>
                <sequenceFlow sourceRef="tariffStart" targetRef="price"/>
                <sequenceFlow sourceRef="price" targetRef="bookPrice"/>
              </process>
              <process id="forkedTwice" name="Purchase">
                <startEvent id="twice"/>
                <userTask id="repeated"/>
                <parallelGateway id="fork"/>
                <receiveTask id="awaitPayment">%1$s</receiveTask>
                <receiveTask id="awaitParcel">%2$s</receiveTask>
                <parallelGateway id="join"/>
                <serviceTask id="bill" flowable:delegateExpression="${book}"/>
                <sequenceFlow id="first" sourceRef="twice" targetRef="repeated"/>
                <sequenceFlow id="second" sourceRef="twice" targetRef="repeated"/>
                <sequenceFlow sourceRef="repeated" targetRef="fork"/>
                <sequenceFlow sourceRef="fork" targetRef="awaitPayment"/>
                <sequenceFlow sourceRef="fork" targetRef="awaitParcel"/>
                <sequenceFlow sourceRef="awaitPayment" targetRef="join"/>
                <sequenceFlow sourceRef="awaitParcel" targetRef="join"/>
                <sequenceFlow sourceRef="join" targetRef="bill"/>
              </process>
              <process id="choice" name="Checkout">
                <startEvent id="checkout"/>
                <eventBasedGateway id="outcome"/>
                <intermediateCatchEvent id="whenPaid">%1$s</intermediateCatchEvent>
                <intermediateCatchEvent id="whenShipped">%2$s</intermediateCatchEvent>
                <sequenceFlow sourceRef="checkout" targetRef="outcome"/>
                <sequenceFlow sourceRef="outcome" targetRef="whenPaid"/>
                <sequenceFlow sourceRef="outcome" targetRef="whenShipped"/>
              </process>
              <process id="application" name="Application">
                <startEvent id="applied"/>
                <userTask id="approve" name="Approve"/>
                <userTask id="sign" name="Sign">
                  <multiInstanceLoopCharacteristics><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics>
                </userTask>
                <intermediateCatchEvent id="period" name="Cooling-off">%4$s</intermediateCatchEvent>
                <userTask id="reject" name="Reject"/>
                <endEvent id="accepted"/>
                <endEvent id="rejected"><errorEventDefinition errorRef="rejection"/></endEvent>
                <sequenceFlow sourceRef="applied" targetRef="approve"/>
                <sequenceFlow sourceRef="applied" targetRef="sign"/>
                <sequenceFlow sourceRef="applied" targetRef="period"/>
                <sequenceFlow sourceRef="applied" targetRef="reject"/>
                <sequenceFlow sourceRef="approve" targetRef="accepted"/>
                <sequenceFlow sourceRef="sign" targetRef="accepted"/>
                <sequenceFlow sourceRef="period" targetRef="accepted"/>
                <sequenceFlow sourceRef="reject" targetRef="rejected"/>
                <subProcess id="handler" triggeredByEvent="true">
                  <startEvent id="caught"><errorEventDefinition errorRef="rejection"/></startEvent>
                  <userTask id="inform" name="Inform"/>
                  <sequenceFlow sourceRef="caught" targetRef="inform"/>
                </subProcess>
              </process>
            </definitions>
            """
                    .formatted(
                            awaiting("paid"),
                            awaiting("shipped"),
                            awaiting("repriced"),
                            "<timerEventDefinition><timeDuration>P7D</timeDuration></timerEventDefinition>");

    private final List<Integer> bookings = new CopyOnWriteArrayList<>();
    private RuntimeService runtimeService;

    private static String awaiting(String event) {
        return """
                <extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                  <flowable:eventOutParameter source="amount" target="amount"/>
                </extensionElements>
                """
                .formatted(event);
    }

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> bookings.add(execution.getVariable("amount", Integer.class));
        start(
                withoutStory(Map.of("book", book)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.policy.expect-within=1ms",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        runtimeService = app.getBean(RuntimeService.class);
        DeploymentBuilder files = app.getBean(RepositoryService.class).createDeployment();
        addChannel(files, "paid", "'policy': {'deduplication': {'key': 'attribute:eventId'}}");
        addChannel(files, "shipped", "'eventFilter': [{'path': '/amount'}]");
        addChannel(files, "repriced", "'policy': {'cardinality': 'all'}");
        addChannel(files, "signed", "'channelEventTenantIdDetection': {'jsonPointerExpression': '/region'}");
        files.addString("contracts.bpmn20.xml", MODELS).deploy();
        soon().until(() -> inbox.inboundChannels().size() == 4);
        browser.open(page);
    }

    private void addChannel(DeploymentBuilder files, String event, String options) {
        server.createSubscription(event + "-sub", server.createTopic(event));
        files.addString(
                event + ".event",
                """
                {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true},
                  {"name": "amount", "type": "integer"}]}
                """
                        .formatted(event));
        files.addString(
                event + ".channel",
                """
                {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
                 "channelEventKeyDetection": {"fixedValue": "%1$s"}, %2$s}
                """
                        .formatted(event, options.replace('\'', '"')));
    }

    @BeforeEach
    void reset() {
        bookings.clear();
        // The viewport of a 1366x768 laptop screen, less about 130 pixels for the browser's toolbars.
        browser.look(1366, 640, "light");
    }

    @Test
    void aParkedMessageLinksToItsCorrectedResend_andDiscardingItLeavesThePaymentBookedOnce() throws IOException {
        begin("contract", "C-1");
        long unreadable = publish("paid", "{'id': 'C-1', 'amount': 'thirty'}", MessageState.PARKED);
        long copy = pay("C-1", 30);
        // As if the channel had got its deduplication key only afterwards, so that the key tells nothing.
        app.getBean(JdbcTemplate.class).update("update FLW_PUBSUB_INBOX set DEDUP_KEY_ = null where ID_ = ?", copy);

        assertThat(order("C-1")).contains(LATER).doesNotContain("UNREADABLE");
        assertThat(texts("main .main")).isEmpty();
        browser.wholePictures("copy-order");
        assertThat(message(unreadable)).contains(LATER, "discard this one", "Unreadable UNREADABLE");
        assertThat(texts("main .main")).isEmpty();
        assertThat(linksTo(copy)).hasSize(1);
        browser.wholePictures("copy-message");
        assertThat(previewEdit("C-1", 30)).contains(LATER, "row " + copy);
        assertThat(texts("dialog .main")).isEmpty();
        browser.wholePictures("copy-preview");
        press("Cancel");
        press("Discard");
        confirm("The message was discarded");

        assertThat(order("C-1")).contains("has been overdue").doesNotContain("end this wait");
        browser.wholePictures("second-instalment");
        assertThat(bookings).containsExactly(30);
    }

    @Test
    void aLaterMessageWithADeduplicationKeyIsNoCopyOnThePage_butTheEditPreviewStillNamesIt() throws IOException {
        begin("contract", "D-1");
        long unreadable = publish("paid", "{'id': 'D-1', 'amount': 'thirty'}", MessageState.PARKED);
        long instalment = pay("D-1", 70);

        assertThat(message(unreadable)).doesNotContain(LATER, "discard this one");
        assertThat(texts(".copies")).isEmpty();
        assertThat(previewEdit("D-1", 30)).contains(LATER, "row " + instalment);
        confirm("retried");

        soon().untilAsserted(() -> assertThat(bookings).containsExactly(70, 30));
    }

    @Test
    void theEditPreviewWarnsOfALaterMessageWithTheNewCorrelationKey_andTheEditedMessageIsAConflict()
            throws IOException {
        begin("contract", "C-2");
        long keyless = publish("paid", "{'id", MessageState.PARKED);
        pay("C-2", 70);

        message(keyless);
        assertThat(previewEdit("C-2", 30)).contains(LATER);
        confirm("The message was edited, and parked");

        assertThat(message(keyless)).contains("may be a copy");
        assertThat(bookings).containsExactly(70);
        inbox.retry(inbox.get(keyless).orElseThrow().seen(), "erika");
        soon().untilAsserted(() -> assertThat(bookings).containsExactly(70, 30));
    }

    @Test
    void thePageOfAnUnreadableMessageDoesNotMistakeAnEarlierPaymentForACorrectedResend() throws IOException {
        begin("contract", "C-3");
        pay("C-3", 30);

        assertThat(message(publish("paid", "{'id': 'C-3', 'amount': 'x'}", MessageState.PARKED)))
                .doesNotContain(LATER);
        assertThat(texts("main .main")).containsExactly("Edit and retry");
    }

    @Test
    void noMessageIsRecommendedForAnOverdueInstanceAtAnEventGateway() throws IOException {
        begin("choice", "G-1");

        order("G-1");

        assertThat(texts(".diagnosis").get(0)).containsPattern("only one of .*(paid or shipped|shipped or paid)");
        assertThat(texts(".diagnosis button"))
                .containsExactlyInAnyOrder("Enter the message paid", "Enter the message shipped");
        assertThat(texts("main .main")).isEmpty();
        browser.wholePictures("order-gateway");
    }

    @Test
    void waitsOnParallelBranchesAreNoAlternatives() throws IOException {
        complete(begin("forkedTwice", "G-2"), "repeated");

        order("G-2");

        assertThat(texts(".diagnosis").get(0)).doesNotContain("only one of");
        assertThat(texts(".diagnosis button")).singleElement().asString().startsWith("Enter the message");
    }

    @Test
    void aSuspectedResendLinksToItsOriginal_andARetryBooksItAsASecondPayment() throws IOException {
        begin("contract", "C-resend");
        String body = "{'id': 'C-resend', 'amount': 30}";
        // An empty event id is no deduplication key.
        long first = publish("paid", body, "", MessageState.DONE);
        long second = publish("paid", body, "", MessageState.PARKED);

        assertThat(message(second))
                .contains("resend", "retry", "none", "ends this wait")
                .doesNotContain("still parked");
        assertThat(linksTo(first)).isNotEmpty();
        assertThat(bookings).containsExactly(30);
        browser.wholePictures("suspected-resend");
        press("Retry");
        browser.click(By.cssSelector("dialog .main"));

        soon().until(() -> inbox.get(second).orElseThrow().state() == MessageState.DONE);
        assertThat(bookings).containsExactly(30, 30);
    }

    @Test
    void aConflictingDuplicateLinksToItsOriginal_notToAnotherPaymentOfTheSameOrder() throws IOException {
        previewEntry(begin("contract", "C-4"));
        confirm("The message was entered");
        discard(publish("paid", "{'id': 'C-4', 'amount': 10}", MessageState.PARKED));
        long first = publish("paid", "{'id': 'C-4', 'amount': 30}", "e#4", MessageState.DONE);
        pay("C-4", 70);

        message(publish("paid", "{'id': 'C-4', 'amount': 31}", "e#4", MessageState.PARKED));

        assertThat(linksTo(first)).hasSize(1);
        browser.wholePictures("conflict");
    }

    @Test
    void anEnteredMessageIsParkedIfItsWaitRestarts_andCanBeDiscardedAndEnteredAgain() throws IOException {
        String instance = begin("contract", "C-5");
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        try {
            previewEntry(instance);
            confirm("The message was entered");
            ManagementService jobs = app.getBean(ManagementService.class);
            String timer = jobs.createTimerJobQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .getId();
            jobs.executeJob(jobs.moveTimerToExecutableJob(timer).getId());
        } finally {
            inbox.resume(PAYMENTS, "erika", "done");
        }

        assertThat(message(awaitRow(InboxFilter.PARKED.withCorrelationKey("C-5"))))
                .contains("enter it again");
        browser.wholePictures("renewed-wait");
        browser.click(By.cssSelector("main .main"));
        confirm("The message was discarded");
        previewEntry(instance);
        confirm("The message was entered");

        soon().untilAsserted(() -> assertThat(bookings).containsExactly(30));
    }

    @Test
    void theEntryFormListsTheOtherInstancesThatWillAlsoReceiveTheMessage() throws IOException {
        String bonus = begin("bonus", "C-6");

        assertThat(previewEntry(begin("contract", "C-6")))
                .contains("Also delivered to C-6 at Await points")
                .doesNotContain("ambiguous");
        browser.wholePictures("enter-others");
        confirm("The message was entered");

        awaitEnd(bonus);
        assertThat(bookings).containsExactly(30);
    }

    @Test
    void aManuallyEnteredBroadcastMessageTriggersOnlyTheChosenInstance() throws IOException {
        begin("tariff", "C-7");
        String chosen = begin("tariff", "C-7");

        assertThat(previewEntry(chosen)).contains("Only this wait gets it").doesNotContain("Also delivered");
        browser.wholePictures("enter-broadcast");
        confirm("The message was entered");

        awaitEnd(chosen);
        assertThat(bookings).containsExactly(30);
    }

    @Test
    void theEntryFormWarnsOnceOfSeveralDiscardedMessages_andItsConfirmButtonStaysVisible() throws IOException {
        String instance = begin("contract", "C-8");
        for (int i = 0; i < 3; i++) {
            discard(publish("paid", "{'id': 'C-8', 'amount': 'x'}", MessageState.PARKED));
        }

        previewEntry(instance);

        assertThat(texts("dialog .notice")).singleElement().asString().contains("was discarded");
        assertThat(browser.run("const dialog = document.querySelector('dialog'); dialog.scrollTop = 0;"
                        + " return dialog.querySelector('.main').getBoundingClientRect().bottom"
                        + " < dialog.getBoundingClientRect().bottom"))
                .isEqualTo(true);
        browser.wholePictures("enter-warning");
    }

    @Test
    void theOrderPageMentionsAManualEntryWithoutClaimingThatItReplacedALateMessage() throws IOException {
        String instance = begin("bonus", "C-9");
        previewEntry(instance);
        confirm("The message was entered");
        awaitEnd(instance);
        publish("paid", "{'id': 'C-9', 'amount': 70}", MessageState.WAITING);

        assertThat(order("C-9"))
                .contains("with this event and key was entered at")
                .doesNotContain("in its place");
    }

    @Test
    void thePageOfAnOverdueOrderLinksToFilteredMessagesOfTheAwaitedChannel_andIgnoresOtherChannels()
            throws IOException {
        mergeTokens(forkTwice("C-10"));
        pay("C-10", 30);
        long keyless = publish("paid", "{'amount': 1}", MessageState.PARKED);
        publish("shipped", "{'id': 'C-10', 'total': 30}", MessageState.DISCARDED);

        String text = order("C-10");
        discard(keyless);

        assertThat(text).contains("Channel shipped has filtered out").doesNotContain("without a key");
        browser.wholePictures("order-filtered");
        browser.click(By.linkText("Show them"));
        browser.textWith("Discarded: Filtered out");
        show("/overview", "Inbound channels");
        browser.click(By.partialLinkText("Discarded"));
        browser.textWith("Discarded: Filtered out");
    }

    @Test
    void theDiagnosisOfAWaitingMessageSaysThatItsEventIsNotDeployedInItsTenant() {
        long row = publish("signed", "{'id': 'C-14', 'region': 'North'}", MessageState.WAITING);

        assertThat(inbox.diagnose(row).orElseThrow().cause())
                .isEqualTo("Event signed has no definition in tenant North.");
    }

    @Test
    void acceptingASuggestedCorrelationKeyWithQuotationMarksKeepsTheBodyValidJson() throws IOException {
        begin("contract", "\"C-11\"");
        message(publish("paid", "{'id': 'C-11', 'amount': 30}", MessageState.WAITING));

        press("Edit to this key");
        assertThat(preview()).contains("Matches \"C-11\"");
        confirm("The message was edited and retried");

        soon().untilAsserted(() -> assertThat(bookings).containsExactly(30));
    }

    @Test
    void anActivityThatAnErrorInterruptsIsNotShownAsCompletedOrFired() throws IOException {
        String instance = begin("application", "C-12");
        complete(instance, "sign");
        assertThat(order(instance)).containsOnlyOnce("“Sign” was completed");

        complete(instance, "reject");

        assertThat(order(instance))
                .contains("“Reject” was completed")
                .doesNotContain("“Approve” was completed", "fired");
    }

    @Test
    void theDocumentedApiCallMergesTheDoubleTokensOfAParallelGatewayThatRanTwice() throws IOException {
        Path source = Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java");
        assertThat(Files.readString(source))
                .containsIgnoringWhitespaces(Manual.block("docs/operations.md", "java: merge-tokens"));
        String instance = forkTwice("C-13");
        assertThat(order("C-13")).contains("console.md#doubles-that-the-console-refuses");
        long parked = publish("paid", "{'id': 'C-13', 'amount': 30}", MessageState.PARKED);
        assertThat(order("C-13")).contains("Double token").doesNotContain("Remove this token");

        mergeTokens(instance);
        inbox.retry(inbox.get(parked).orElseThrow().seen(), "erika");
        publish("shipped", "{'id': 'C-13', 'amount': 30}", MessageState.DONE);

        awaitEnd(instance);
        assertThat(bookings).containsExactly(30);
    }

    private String forkTwice(String key) {
        String instance = begin("forkedTwice", key);
        complete(instance, "repeated");
        complete(instance, "repeated");
        return instance;
    }

    private void mergeTokens(String instanceId) {
        var change = runtimeService.createChangeActivityStateBuilder().processInstanceId(instanceId);
        for (String activity : List.of("awaitPayment", "awaitParcel")) {
            List<String> tokens =
                    runtimeService
                            .createExecutionQuery()
                            .processInstanceId(instanceId)
                            .activityId(activity)
                            .list()
                            .stream()
                            .map(Execution::getId)
                            .toList();
            change.moveExecutionsToSingleActivityId(tokens, activity);
        }
        change.changeState();
    }

    private String begin(String process, String key) {
        return runtimeService
                .startProcessInstanceByKey(process, Map.of("id", key))
                .getId();
    }

    private void complete(String instance, String task) {
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .taskDefinitionKey(task)
                .list()
                .get(0)
                .getId());
    }

    private void awaitEnd(String instance) {
        soon().until(() -> runtimeService
                        .createProcessInstanceQuery()
                        .processInstanceId(instance)
                        .count()
                == 0);
    }

    private long pay(String key, int amount) {
        return publish("paid", "{'id': '%s', 'amount': %s}".formatted(key, amount), MessageState.DONE);
    }

    private long publish(String topic, String body, MessageState outcome) {
        return publish(topic, body, UUID.randomUUID().toString(), outcome);
    }

    private long publish(String topic, String body, String eventId, MessageState outcome) {
        String id = server.publish(topic, body.replace('\'', '"'), Map.of("eventId", eventId));
        return awaitRow(InboxFilter.UNFINISHED
                .withStates(List.of(outcome))
                .withChannel(topic)
                .withKeys(null, null, id));
    }

    private long awaitRow(InboxFilter filter) {
        return soon().until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }

    private void discard(long row) {
        inbox.discard(inbox.get(row).orElseThrow().seen(), "erika", "cleanup");
    }

    private String order(String search) throws IOException {
        return show("/search?q=" + search, "Timeline");
    }

    private String message(long row) throws IOException {
        return show("/" + row, "Delivery attempts");
    }

    private List<String> linksTo(long row) {
        return texts(".diagnosis a[href$='#/" + row + "']");
    }

    private String previewEdit(String key, int amount) throws IOException {
        press("Edit and retry");
        browser.type(
                By.name("payload"),
                Keys.chord(Keys.CONTROL, "a") + "{\"id\": \"%s\", \"amount\": %s}".formatted(key, amount));
        return preview();
    }

    private String previewEntry(String instance) throws IOException {
        order(instance);
        browser.click(By.xpath("//tr[.//a[contains(@href, '" + instance + "')]]//button"));
        browser.type(By.xpath("//dialog//label[contains(., 'amount')]/input"), "30");
        return preview();
    }

    private String preview() throws IOException {
        press("Preview");
        browser.textWith("Matches|edited message can't be read");
        return texts("dialog .preview").get(0);
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private void confirm(String result) throws IOException {
        browser.type(By.name("why"), "checked\n");
        browser.textWith(result);
    }
}
