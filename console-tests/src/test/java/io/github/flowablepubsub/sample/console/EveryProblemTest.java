package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.repository.DeploymentBuilder;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.openqa.selenium.By;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests that one problem of an order never hides another. Each problem has a process of its own, and the instances of
 * an order share its business key. Every wait is overdue at once, and jobs run only when a test runs them.
 */
@Tag("extended")
@Tag("slow")
class EveryProblemTest extends ConsoleFixture {

    /** The problems, in the order in which they become the headline. */
    enum Problem {
        PARKED("The message signed has arrived, but is parked.", "The message signed is parked: Unreadable."),
        FAILING(
                "The message checked has arrived, but its delivery fails.",
                "The delivery of the message checked fails."),
        FAILED_JOB("The step “Reserve” has failed", "The step “Reserve” has failed."),
        FAILED_SEND("Sending notified to customers has failed", "Sending notified to customers has failed."),
        LATE_JOB("The step “Pack” has been due since", "The step “Pack” has been due since"),
        CONFLICT("The message paid has arrived, but is parked.", "The message paid is parked: Conflicting duplicate."),
        PAUSE("The channel shipped is paused", "The channel shipped is paused."),
        SUSPENSION("Approval is suspended.", "Approval is suspended.");

        final String headline;
        final String fact;

        Problem(String headline, String fact) {
            this.headline = headline;
            this.fact = fact;
        }
    }

    private static final String RESEND = "The first resend with the same deduplication key is parked.";
    private static final String UNFINISHED = "step “Book” has not finished yet.";

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private RuntimeService runtime;
    private ManagementService jobs;
    private JdbcTemplate database;

    @BeforeAll
    void setUp() throws IOException {
        JavaDelegate book = execution -> bookings.add(execution.getProcessInstanceBusinessKey());
        JavaDelegate broken = execution -> {
            throw new IllegalStateException("The warehouse is down");
        };
        ReceiverLookup lookup = message -> Optional.empty();
        start(
                withoutStory(Map.of("book", book, "broken", broken, "lookup", lookup)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.policy.expect-within=1ms",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        runtime = app.getBean(RuntimeService.class);
        jobs = app.getBean(ManagementService.class);
        database = app.getBean(JdbcTemplate.class);
        DeploymentBuilder files = app.getBean(RepositoryService.class).createDeployment();
        List.of("paid", "signed", "checked", "shipped").forEach(event -> addChannel(files, event, ""));
        addChannel(files, "found", "'receiverDelegateExpression': '${lookup}', 'awaitedAt': {'found': 'find'},");
        addEvent(files, "notified");
        files.addString(
                        "customers.channel",
                        json("{'key': 'customers', 'channelType': 'outbound', 'type': 'pubsub', 'topic': 'none'}"))
                .addString(
                        "problems.bpmn20.xml",
                        new ClassPathResource("shop/problems.bpmn20.xml").getContentAsString(StandardCharsets.UTF_8))
                .deploy();
        soon().until(() -> inbox.inboundChannels().size() == 5);
        inbox.pause(new ChannelId("shipped", ""), ChannelPause.Scope.DELIVERY, "kermit", "maintenance");
        browser.open(page);
    }

    private void addChannel(DeploymentBuilder files, String event, String options) {
        server.createSubscription(event + "-sub", server.createTopic(event));
        addEvent(files, event);
        String channel =
                """
                {'key': '%1$s', 'channelType': 'inbound', 'type': 'pubsub', 'subscription': '%1$s-sub',
                 'channelEventKeyDetection': {'fixedValue': '%1$s'}, %2$s
                 'policy': {'deduplication': {'key': 'payload:reference'},
                            'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H'}}}
                """;
        files.addString(event + ".channel", json(channel.formatted(event, options)));
    }

    private static void addEvent(DeploymentBuilder files, String event) {
        String definition =
                """
                {'key': '%s', 'payload': [{'name': 'id', 'type': 'string', 'correlationParameter': true},
                  {'name': 'reference', 'type': 'string'}, {'name': 'amount', 'type': 'integer'}]}
                """;
        files.addString(event + ".event", json(definition.formatted(event)));
    }

    @BeforeEach
    void reset() {
        browser.run("document.querySelector('dialog')?.close(); document.querySelector('#news').replaceChildren()");
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Problem.values()).flatMap(first -> Stream.of(Problem.values())
                .filter(second -> first.compareTo(second) < 0)
                .map(second -> Arguments.of(first, second)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void oneProblemIsTheHeadline_andTheOtherIsAFactWithALink(Problem first, Problem second) throws IOException {
        String order = first + "-" + second;
        cause(first, order);
        cause(second, order);

        search(order);

        assertThat(headline()).startsWith(first.headline);
        assertThat(otherProblems()).singleElement().asString().startsWith(second.fact);
        assertThat(texts(".others li:has(a)")).hasSize(1);
        assertThat(texts(".others :is(button, .main)")).isEmpty();
        assertThat(texts("button"))
                .doesNotContain("Enter the message signed", "Enter the message checked", "Enter the message paid");
    }

    @Test
    void allProblemsAreShownTogether_andManyOfOneKindHideNoOther() throws IOException {
        Stream.of(Problem.values()).forEach(problem -> cause(problem, "ALL"));
        for (int i = 0; i < 7; i++) {
            publish("signed", "ALL", "more-" + i, "'x'", MessageState.PARKED);
        }

        search("ALL");

        assertThat(String.join("\n", otherProblems()))
                .contains("3 more parked messages")
                .contains(Stream.of(Problem.values())
                        .filter(problem -> problem != Problem.CONFLICT)
                        .map(problem -> problem.fact)
                        .toList());
        Accessibility.check(browser);
        look("all");
    }

    @Test
    void aPaymentThatIsResentAfterANodeWasKilledDuringBookIsBookedOnce() throws IOException {
        String instance = begin("payment", "KILLED");
        long first = publish("paid", "KILLED", MessageState.DONE);
        // What a node leaves in the database if it is killed while it runs the job.
        changeJob(instance, "LOCK_OWNER_ = 'killed node', LOCK_EXP_TIME_ = dateadd(hour, 1, now())");
        long resent = resend("KILLED");

        search("KILLED");
        assertThat(headline()).isEqualTo(Problem.CONFLICT.headline);
        assertThat(otherProblems()).singleElement().asString().startsWith("The " + UNFINISHED);
        look("killed-order");

        makeLate(instance);
        search("KILLED");
        assertThat(headline()).startsWith("The step “Book” has been due since");
        assertThat(browser.run("return document.querySelector('.overlay-badge').textContent.trim()"))
                .isEqualTo("1 overdue");
        look("killed-order-late");
        browser.click(By.cssSelector(".others a"));
        browser.textWith("Reached Order KILLED.*Its " + UNFINISHED);
        look("killed-conflict");
        assertThat(dialogOf("Retry")).contains(deliveredWarning(first));
        look("killed-retry");
        press("Cancel");

        changeJob(instance, "LOCK_EXP_TIME_ = dateadd(minute, -1, now())");
        runJobsUntilEnded(instance);
        assertThat(show("/" + resent, "a copy reached the right instance: discard this one"))
                .doesNotContain(UNFINISHED);
        assertThat(dialogOf("Discard")).doesNotContain("processed twice");
        browser.type(By.name("why"), "booked\n");
        browser.textWith("The message was discarded");

        search("KILLED");
        assertThat(headline()).startsWith("Order ended");
        assertThat(texts(".diagnosis.problem")).isEmpty();
        assertThat(bookings).containsOnlyOnce("KILLED");
    }

    @Test
    void aLateBoundaryTimerIsMarkedAsOverdue_althoughItHasNoToken() throws IOException {
        database.update(
                "update ACT_RU_TIMER_JOB set CREATE_TIME_ = dateadd(day, -2, CREATE_TIME_),"
                        + " DUEDATE_ = dateadd(day, -2, DUEDATE_) where PROCESS_INSTANCE_ID_ = ?",
                begin("signature", "TIMER"));

        search("TIMER");

        assertThat(texts("[aria-label=Tokens] tbody tr")).anyMatch(row -> row.matches("(?i)remind 1 overdue"));
    }

    @Test
    void aConflictsPageNamesAFailedJobOrASuspensionOfTheOtherReceiver() throws IOException {
        String instance = begin("payment", "FAILED");
        publish("paid", "FAILED", MessageState.DONE);
        long resent = resend("FAILED");

        runtime.suspendProcessInstanceById(instance);
        assertThat(show("/" + resent, "Reached Order")).contains("It is suspended, at Book.");

        runtime.activateProcessInstanceById(instance);
        jobs.moveJobToDeadLetterJob(jobOf(instance));
        assertThat(show("/" + resent, "Reached Order")).contains("Its " + UNFINISHED);
    }

    @ParameterizedTest
    @CsvSource({"Retry", "Edit and retry", "Deliver to this one"})
    void eachDialogThatDeliversWarnsOfADeliveredCopy(String button) throws IOException {
        String order = "COPY-" + button.length();
        begin("payment", order);
        long first = publish("paid", order, MessageState.DONE);
        begin("payment", order);
        show("/" + resend(order), "Waiting receivers");

        assertThat(dialogOf(button)).contains(deliveredWarning(first));
        look("warning-" + button.length());
    }

    @Test
    void aRetryWarnsOfACorrectedCopy_andOfADeliveredEntry() throws IOException {
        begin("payment", "CORRECTED");
        long unreadable = publish("paid", "CORRECTED", "wrong", "'x'", MessageState.PARKED);
        long corrected = publish("paid", "CORRECTED", MessageState.DONE);
        // Only a message without a deduplication key may be an unrecognized copy.
        database.update("update FLW_PUBSUB_INBOX set DEDUP_KEY_ = null where ID_ = ?", corrected);
        show("/" + unreadable, "Timeline");
        assertThat(dialogOf("Retry")).contains(deliveredWarning(corrected));
        press("Cancel");

        begin("payment", "phoned");
        long entered = enter("paid", "phoned", MessageState.DONE);
        show("/" + publish("paid", "phoned", MessageState.WAITING), "Timeline");
        assertThat(dialogOf("Retry")).contains(deliveredWarning(entered));
    }

    @ParameterizedTest
    @CsvSource({"payment, paid, true", "search, found, true", "search, found, false"})
    void anOverdueOrderNamesItsDiscardedMessage(String process, String event, boolean early) throws IOException {
        String order = "DISCARDED-" + event + "-" + early;
        if (!early) {
            begin(process, order);
        }
        long row = publish(event, order, MessageState.WAITING);
        discard(row);
        if (early) {
            begin(process, order);
        }

        search(order);

        assertThat(headline()).isEqualTo("This instance waits for the message " + event + ", but one was discarded.");
        assertThat(texts(".diagnosis").get(0))
                .contains(RESEND, "Undo a discard")
                .doesNotContain("Enter the message");
        assertThat(texts(".diagnosis a[href$='#/" + row + "']")).hasSize(1);
        look("discarded-" + event);
    }

    @Test
    void aMessageThatThePolicyHasDiscardedCanBeSentAgain() throws IOException {
        long row = publish("paid", "EXPIRED", MessageState.WAITING);
        discard(row);
        database.update("update FLW_PUBSUB_INBOX set FINISHED_BY_ = null where ID_ = ?", row);
        begin("payment", "EXPIRED");

        search("EXPIRED");

        assertThat(texts(".diagnosis").get(0))
                .contains("but one was discarded", "send it again")
                .doesNotContain(RESEND, "Undo");
        publish("paid", "EXPIRED", MessageState.DONE);
    }

    @Test
    void anUnreadableMessageThatWasDiscardedCanBeSentAgain() throws IOException {
        String instance = begin("payment", "UNREADABLE");
        discard(publish("paid", "UNREADABLE", "UNREADABLE", "'x'", MessageState.PARKED));

        search("UNREADABLE");
        assertThat(texts(".diagnosis").get(0)).contains("send it again").doesNotContain(RESEND, "Enter the message");

        publish("paid", "UNREADABLE", MessageState.DONE);
        jobs.executeJob(jobOf(instance));
        assertThat(bookings).containsOnlyOnce("UNREADABLE");
    }

    @Test
    void aDiscardedCopyOfADeliveredMessageIsOnlyAFact() throws IOException {
        begin("payment", "INSTALMENT");
        publish("paid", "INSTALMENT", MessageState.DONE);
        discard(resend("INSTALMENT"));
        begin("payment", "INSTALMENT");

        search("INSTALMENT");

        assertThat(headline()).contains("has been overdue");
        assertThat(otherProblems())
                .singleElement()
                .asString()
                .contains("A message paid", "was discarded. Another with its key was delivered.");
        assertThat(texts(".diagnosis").get(0)).doesNotContain("Undo");
        assertThat(texts("main .main")).isEmpty();
    }

    @Test
    void enterIsNotOfferedBesideAMessageThatHasArrived() throws IOException {
        begin("payment", "OTHER");
        publish("signed", "OTHER", MessageState.WAITING);
        search("OTHER");
        assertThat(headline()).contains("has arrived, but the instance waits for another one");
        assertThat(texts(".diagnosis button")).isEmpty();
        assertThat(texts("[aria-label='Waiting now'] button")).containsExactly("Enter the message paid");

        begin("choice", "GATEWAY");
        publish("signed", "GATEWAY", "gateway", "'x'", MessageState.PARKED);
        assertThat(search("GATEWAY")).doesNotContain("Enter the message");
    }

    @Test
    void theDiscardDialogsSayThatAResendIsParked() throws IOException {
        long row = publish("paid", "RESEND", MessageState.WAITING);
        show("/messages?state=WAITING&correlationKey=RESEND", "1 message");
        assertThat(dialogOf("Discard all 1")).contains(RESEND);
        look("discard-all");
        press("Cancel");
        show("/" + row, "Timeline");
        assertThat(dialogOf("Discard")).contains(RESEND);
        look("discard");
        browser.type(By.name("why"), "by mistake\n");
        browser.textWith("The message was discarded");

        long resent = publish("paid", "RESEND", MessageState.PARKED);
        assertThat(show("/" + resent, "Timeline")).contains("which was discarded", "Still needed");

        begin("shipment", "freed");
        show("/" + enter("shipped", "freed", MessageState.OPEN), "Timeline");
        assertThat(dialogOf("Discard")).as("an entry frees its key").doesNotContain(RESEND);
    }

    @Test
    void theQuestionOfABulkRetryCountsAsItsButtonDoes() throws IOException {
        cause(Problem.PARKED, "BULK");
        cause(Problem.CONFLICT, "BULK");
        show("/messages?state=PARKED&correlationKey=BULK", "2 messages");

        assertThat(dialogOf("Retry all 2"))
                .startsWith("Retry 1 of 2 parked messages")
                .contains("Retry 1 Cancel");
        look("bulk");
        browser.click(By.name("withConflicts"));
        assertThat(texts("dialog").get(0)).startsWith("Retry 2 parked messages").contains("Retry 2 Cancel");
        press("Cancel");

        assertThat(show("/", "Conflicting duplicate")).doesNotContain("the console");
    }

    @Test
    void keepingOneOfSeveralMessagesAsksAQuestionAboutEachOther() throws IOException {
        long first = publish("paid", "KEEP", MessageState.WAITING);
        resend("KEEP");
        long kept = publish("paid", "KEEP", "KEEP", "32", MessageState.PARKED);
        show("/" + kept, "Timeline");

        assertThat(dialogOf("Keep this one"))
                .contains("Row " + first + ", for KEEP: is it the same event as row " + kept + "?", RESEND);
        assertThat(browser.run("return [...document.querySelectorAll('dialog option:checked')].map(o => o.text)"))
                .isEqualTo(List.of("Choose an answer", "Choose an answer"));
        look("keep");
    }

    private void cause(Problem problem, String order) {
        switch (problem) {
            case PARKED -> {
                begin("signature", order);
                publish("signed", order, order, "'x'", MessageState.PARKED);
            }
            case FAILING -> {
                begin("check", order);
                await(server.publish("checked", body(order, order, "30")), row -> "PROCESS_FAILED"
                        .equals(row.reason()));
            }
            case FAILED_JOB -> {
                String job = jobOf(begin("reservation", order));
                assertThatThrownBy(() -> jobs.executeJob(job)).hasStackTraceContaining("The warehouse is down");
            }
            case FAILED_SEND -> jobs.moveJobToDeadLetterJob(jobOf(begin("notification", order)));
            case LATE_JOB -> makeLate(begin("packing", order));
            case CONFLICT -> {
                String instance = begin("payment", order);
                publish("paid", order, MessageState.DONE);
                jobs.executeJob(jobOf(instance));
                resend(order);
            }
            case PAUSE -> begin("shipment", order);
            case SUSPENSION -> runtime.suspendProcessInstanceById(begin("approval", order));
        }
    }

    private String begin(String process, String order) {
        return runtime.startProcessInstanceByKey(process, order, Map.of("id", order))
                .getId();
    }

    private String jobOf(String instance) {
        return jobs.createJobQuery().processInstanceId(instance).singleResult().getId();
    }

    private void makeLate(String instance) {
        changeJob(instance, "CREATE_TIME_ = dateadd(minute, -40, CREATE_TIME_)");
    }

    private void changeJob(String instance, String columns) {
        database.update("update ACT_RU_JOB set " + columns + " where PROCESS_INSTANCE_ID_ = ?", instance);
    }

    /** Lets Flowable's executor find the expired lock, without the jobs that other tests have left. */
    private void runJobsUntilEnded(String instance) {
        database.update("delete from ACT_RU_JOB where PROCESS_INSTANCE_ID_ <> ?", instance);
        AsyncExecutor executor =
                app.getBean(ProcessEngine.class).getProcessEngineConfiguration().getAsyncExecutor();
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(200);
        executor.setResetExpiredJobsInterval(200);
        executor.start();
        try {
            var running = runtime.createProcessInstanceQuery().processInstanceId(instance);
            soon().until(() -> running.count() == 0);
        } finally {
            executor.shutdown();
        }
    }

    private long publish(String event, String order, MessageState outcome) {
        return publish(event, order, order, "30", outcome);
    }

    private long publish(String event, String order, String reference, String amount, MessageState outcome) {
        return await(server.publish(event, body(order, reference, amount)), row -> row.state() == outcome);
    }

    /** Publishes an order's payment again, with a timestamp, which makes it a conflicting duplicate. */
    private long resend(String order) {
        return publish("paid", order, order, "30, 'sent': '09:16'", MessageState.PARKED);
    }

    private long enter(String event, String order, MessageState outcome) {
        byte[] body = body(order, "phone-" + order, "30").getBytes(StandardCharsets.UTF_8);
        inbox.enter(new ChannelId(event, ""), order, body, Map.of(), "erika", "phone");
        return await(InboxMessage.ENTERED + order, row -> row.state() == outcome);
    }

    private long await(String messageId, Predicate<InboxMessage> condition) {
        InboxFilter filter = InboxFilter.UNFINISHED
                .withStates(List.of(MessageState.values()))
                .withKeys(null, null, messageId);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> found.stream()
                        .anyMatch(condition))
                .get(0)
                .id();
    }

    private void discard(long row) {
        soon().until(() ->
                inbox.discard(inbox.get(row).orElseThrow().seen(), "erika", "by mistake") instanceof RepairResult.Done);
    }

    private static String body(String order, String reference, String amount) {
        return json("{'id': '%s', 'reference': '%s', 'amount': %s}".formatted(order, reference, amount));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String deliveredWarning(long row) {
        return "Row " + row + " was delivered. If this is the same event, it is processed twice.";
    }

    /** Opens an order's page, and checks the length of its advice. */
    private String search(String order) throws IOException {
        String text = show("/search?q=" + order, "Timeline");
        assertThat(texts(".diagnosis .title + p:not(.actions)"))
                .allSatisfy(advice -> assertThat(advice.split(" ")).hasSizeLessThanOrEqualTo(40));
        return text;
    }

    private String headline() {
        return texts(".diagnosis .title").get(0);
    }

    private List<String> otherProblems() {
        return texts(".others li");
    }

    private String dialogOf(String button) throws IOException {
        press(button);
        browser.textWith("Reason, for the audit trail");
        return texts("dialog[open]").get(0);
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private void look(String picture) throws IOException {
        browser.look(390, "light");
        assertThat(browser.run("return [...document.querySelectorAll('html, dialog')]"
                        + ".some(each => each.scrollWidth > each.clientWidth)"))
                .as("wider than a phone")
                .isEqualTo(false);
        browser.wholePictures("problems-" + picture);
    }
}
