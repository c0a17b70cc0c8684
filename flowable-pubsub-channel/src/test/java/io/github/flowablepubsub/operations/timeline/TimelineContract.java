package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.FailedMessages;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.SuspendedInstances;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.repository.ProcessDefinition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the timeline that an operator sees for an order: its published events, called instances, failed jobs and token
 * positions. Each database has a subclass.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TimelineContract {
    static final String SYNCHRONOUS = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
    private static final String AWAITS_REPLY = "flowable:triggerable='true'";
    private static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";
    private static final String DEADLINE = "<boundaryEvent id='deadline' attachedToRef='wait'>" + TIMER
            + "</boundaryEvent>" + Models.flow("deadline", "invoice");

    /** The orders for which the bean {@code billing} fails. */
    private final Set<String> unbillable = ConcurrentHashMap.newKeySet();

    /** The root cause with which the bean {@code billing} fails for an order. */
    private final Map<String, RuntimeException> declined = new ConcurrentHashMap<>();

    Lab lab;
    PubSubInboxService inbox;
    private RuntimeService runtime;

    abstract TestDatabase kind();

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(30));
    }

    @BeforeAll
    void start() {
        JavaDelegate billing = execution -> {
            if (unbillable.contains(execution.getVariable("auftragId", String.class))) {
                throw new IllegalStateException("Billing is unavailable", new ArithmeticException());
            }
            String order = execution.getVariable("auftragId", String.class);
            if (order != null && declined.containsKey(order)) {
                throw new IllegalStateException("Wrapper", declined.get(order));
            }
        };
        lab = Lab.start(kind().createHostile(), Map.of("billing", billing));
        inbox = lab.node.pubsub.inbox();
        runtime = lab.node.engine.getRuntimeService();
        lab.node.deployEvents(Map.of("request.event", Models.event("request")));
        lab.channel("completions", "{\"expectWithin\": \"PT1H\"}");
        lab.server.createTopic("out");
        lab.server.createTopic("copy");
        List.of("out", "copy", "late", "never").forEach(this::outbound);
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private void outbound(String key) {
        lab.node.deployEvents(Map.of(
                key + ".channel",
                "{\"key\": \"%1$s\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"%1$s\"}"
                        .formatted(key)));
    }

    static String send(String id, String channel, String attributes, String extensions) {
        return """
                <serviceTask id="%s" name="Ask the carrier" flowable:type="send-event" %s><extensionElements>
                  <flowable:eventType>request</flowable:eventType><flowable:channelKey>%s</flowable:channelKey>
                  <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
                  <flowable:failedJobRetryTimeCycle>R2/PT1H</flowable:failedJobRetryTimeCycle>%s
                </extensionElements></serviceTask>
                """
                .formatted(id, attributes, channel, extensions);
    }

    private static String call(String id, String process) {
        return "<callActivity id=\"%s\" calledElement='%s' flowable:inheritVariables='true'></callActivity>"
                .formatted(id, process);
    }

    private static String repeated(String activity, boolean sequential, int times) {
        String loop =
                "<multiInstanceLoopCharacteristics isSequential='%s'><loopCardinality>%d</loopCardinality></multiInstanceLoopCharacteristics>";
        return new StringBuilder(activity)
                .insert(activity.lastIndexOf("</"), loop.formatted(sequential, times))
                .toString();
    }

    private String calledBy(String instance) {
        return runtime.createProcessInstanceQuery()
                .superProcessInstanceId(instance)
                .singleResult()
                .getId();
    }

    <T> List<T> entries(String search, Class<T> type) {
        return inbox.search(search).entries().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private Sends.Send failedSend(String instance) {
        return soon().until(
                        () -> inbox.search(instance).unsent(),
                        unsent -> unsent.size() == 1 && unsent.get(0).state() != Sends.State.PENDING)
                .get(0);
    }

    /**
     * Starts an instance without a business key. Its multi-instance receive task waits for one message for each of
     * three parcels, {@code order + "-1"} to {@code order + "-3"}, and has a boundary timer.
     */
    private String startParcels(String order, String keyExpression) {
        lab.node.deployProcess(Models.process(
                order,
                "<receiveTask id='wait'>"
                        + Models.eventOf("orderCompleted").replace("${auftragId}", keyExpression)
                        + "<multiInstanceLoopCharacteristics flowable:collection='${parcels}' flowable:elementVariable='parcel'/></receiveTask>",
                DEADLINE));
        List<String> parcels = List.of(order + "-1", order + "-2", order + "-3");
        return runtime.startProcessInstanceByKey(order, Map.of("auftragId", order, "parcels", parcels))
                .getId();
    }

    private long complete(String key, String state) {
        return lab.inbox
                .messageInState(lab.publishNew("completions", Models.completion(key, 1)), state)
                .id();
    }

    private long park(String key) {
        String unreadable = "{\"auftragId\": \"" + key + "\", \"completedItems\": \"many\"}";
        return lab.inbox
                .messageInState(lab.publish("completions", unreadable), "PARKED")
                .id();
    }

    private void fireTimer(String instance) {
        ManagementService jobs = lab.node.engine.getManagementService();
        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        soon().until(() -> jobs.createJobQuery().processInstanceId(instance).count() == 0);
    }

    private void completeTask(String instance) {
        var tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }

    @ParameterizedTest
    @CsvSource({"boxes, ${parcel}, boxes", "crates, ${parcel.toUpperCase()}, CRATES"})
    void anOrdersTimelineIncludesAParkedMessageThatItsMultiInstanceActivityStillWaitsFor(
            String order, String keyExpression, String prefix) {
        String instance = startParcels(order, keyExpression);
        complete(prefix + "-1", "DONE");
        complete(prefix + "-3", "DONE");
        long parked = park(prefix + "-2");
        long foreign = park(prefix + "-4");

        assertThat(entries(order, Timeline.Received.class))
                .extracting(Timeline.Received::row)
                .contains(parked)
                .doesNotContain(foreign);
        assertThat(inbox.search(order).waiting())
                .extracting(WaitingInstance::correlationKey)
                .containsExactly(prefix + "-2");
        assertThat(instance(instance).correlationKey()).isEqualTo(order);
        assertThat(inbox.progress(instance).orElseThrow().tokens())
                .extracting(Progress.Tokens::count)
                .containsExactly(1L);
    }

    @Test
    void anUndeliveredMessageIsShownAsMissedOnlyIfItArrivedBeforeTheInstancesTimerFired() {
        String instance = startParcels("pallets", "${parcel}");
        complete("pallets-1", "DONE");
        complete("pallets-1", "WAITING");
        long inTime = park("pallets-2");
        fireTimer(instance);
        long late = complete("pallets-3", "WAITING");
        completeTask(instance);

        assertThat(entries(instance, Timeline.Missed.class))
                .extracting(Timeline.Missed::row)
                .containsExactly(inTime);
        assertThat(entries(instance, Timeline.Received.class))
                .extracting(Timeline.Received::row)
                .contains(late);
        assertThat(entries(instance, Timeline.Fired.class))
                .extracting(Timeline.Fired::activity)
                .containsExactly("deadline");
        assertThat(entries(instance, Timeline.Completed.class))
                .extracting(Timeline.Completed::activity)
                .containsExactly("invoice");
    }

    @Test
    void aTimerAfterAnEventBasedGatewayIsShownAsFiredOnlyIfItsBranchWasTaken() {
        lab.node.deployProcess(Models.definitions(
                "race",
                "<startEvent id='start'/><eventBasedGateway id='either'/>" + Models.catchEvent("paid")
                        + "<intermediateCatchEvent id='deadline'>" + TIMER + "</intermediateCatchEvent>"
                        + Models.flow("start", "either") + Models.flow("either", "paid")
                        + Models.flow("either", "deadline")));
        String paid = lab.startOrder("race", "race-1");
        String expired = lab.startOrder("race", "race-2");
        complete("race-1", "DONE");
        park("race-2");
        fireTimer(expired);

        assertThat(entries(paid, Timeline.Fired.class)).isEmpty();
        assertThat(entries(expired, Timeline.Fired.class)).hasSize(1);
        assertThat(entries(expired, Timeline.Missed.class))
                .extracting(Timeline.Missed::activity)
                .containsExactly("paid");
    }

    @Test
    void completingATaskShowsItsBoundaryEventsParkedMessageAsMissed_andItsTimerAsNotFired() {
        lab.node.deployProcess(Models.process(
                "approval",
                Models.userTask("wait"),
                DEADLINE + "<boundaryEvent id='cancel' attachedToRef='wait'>" + Models.eventOf("orderCompleted")
                        + "</boundaryEvent>" + Models.flow("cancel", "end")));
        String instance = lab.startOrder("approval", "approval-1");
        park("approval-1");
        completeTask(instance);
        runtime.deleteProcessInstance(instance, null);

        assertThat(entries(instance, Timeline.Missed.class))
                .extracting(Timeline.Missed::activity)
                .containsExactly("cancel");
        assertThat(entries(instance, Timeline.Completed.class))
                .extracting(Timeline.Completed::activity)
                .containsExactly("wait");
        assertThat(entries(instance, Timeline.Fired.class)).isEmpty();
    }

    @Test
    void aFailedSendOfACancelledInstanceIsNotShownAsSent() {
        lab.node.deployProcess(Models.chain("shipping", send("ask", "never", AWAITS_REPLY, "")));
        lab.node.deployProcess(Models.process(
                "cancellable",
                call("wait", "shipping"),
                "<boundaryEvent id='cancel' attachedToRef='wait'>" + Models.eventOf("orderCompleted")
                        + "</boundaryEvent>" + Models.flow("cancel", "end")));
        String shipping = calledBy(lab.startOrder("cancellable", "c-1"));
        failedSend(shipping);
        lab.inbox.messageInState(lab.publish("completions", Models.completion("c-1", 1)), "DONE");

        assertThat(entries(shipping, Timeline.Sent.class)).isEmpty();
        assertThat(entries("c-1", Timeline.Unconfirmed.class))
                .extracting(Timeline.Unconfirmed::instance)
                .containsExactly(shipping);
    }

    @Test
    void aCalledInstanceThatAnEventSubProcessCancelsIsShownAsInterruptedAtItsLastActivity() {
        lab.node.deployProcess(Models.chain("packing", Models.userTask("pack"), Models.userTask("label")));
        lab.node.deployProcess(Models.process(
                "withdrawn",
                call("wait", "packing"),
                "<subProcess id='p' triggeredByEvent='true'><startEvent id='s' isInterrupting='true'>"
                        + Models.eventOf("orderCompleted") + "</startEvent></subProcess>"));
        String packing = calledBy(lab.startOrder("withdrawn", "w-1"));

        lab.inbox.messageInState(lab.publish("completions", Models.completion("w-1", 1)), "DONE");

        assertThat(instance(packing).status()).isEqualTo(Timeline.Status.CANCELLED);
        assertThat(inbox.progress(packing).orElseThrow().interrupted()).containsExactly("pack");
    }

    @Test
    void aRetriedSendIsShownAtTheTimeItSucceeded_evenAfterItsInstanceHasEnded() {
        lab.node.deployProcess(Models.chain("retried", send("ask", "late", AWAITS_REPLY, "")));
        String instance = lab.startOrder("retried", "r-1");
        Sends.Send failed = failedSend(instance);
        assertThat(failed.activityName()).isEqualTo("Ask the carrier");
        assertThat(inbox.search(instance).entries()).hasOnlyElementsOfType(Timeline.Started.class);
        assertThat(inbox.search(instance).failedJobs())
                .as("a send is listed once")
                .isEmpty();

        lab.server.createTopic("late");
        Instant retried = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        inbox.retrySend(failed.job(), "erika", null);
        soon().until(() -> inbox.search(instance).unsent().isEmpty());
        List<Timeline.Sent> sent = entries(instance, Timeline.Sent.class);
        assertThat(sent).singleElement().satisfies(each -> assertThat(each.at()).isBetween(retried, Instant.now()));

        runtime.deleteProcessInstance(instance, "cancelled");
        assertThat(entries(instance, Timeline.Sent.class)).isEqualTo(sent);
    }

    @Test
    void aSkippedSendTaskIsNotShownAsSent() {
        lab.node.deployProcess(Models.chain("skipped", send("ask", "out", "flowable:skipExpression='${true}'", "")));
        String instance = runtime.startProcessInstanceByKey(
                        "skipped", Map.of("_FLOWABLE_SKIP_EXPRESSION_ENABLED", true))
                .getId();
        assertThat(entries(instance, Timeline.Sent.class)).isEmpty();
    }

    @Test
    void theTimelineNamesTheChannelsThatPublishedAnEvent_forEachKindOfSend() {
        lab.node.deployProcess(Models.chain(
                "kinds",
                send("inTransaction", "out,copy", "", SYNCHRONOUS),
                send("byExpression", "${'co'.concat('py')}", "", ""),
                repeated(send("several", "out", "", ""), true, 2),
                Models.userTask("done")));
        String instance = lab.startOrder("kinds", "k-1");
        soon().until(() -> lab.tasks(instance) == 1);
        soon().until(() -> inbox.search(instance).unsent().isEmpty());
        assertThat(entries(instance, Timeline.Sent.class))
                .extracting(sent -> sent.activity() + " " + sent.channel())
                .containsExactly("inTransaction out,copy", "byExpression copy", "several out", "several out");
        assertThat(entries(instance, Timeline.Unconfirmed.class)).isEmpty();
    }

    @Test
    void aSendTaskRunByAnEarlierReleaseIsShownAsSentOnlyIfTheInstanceHasLeftTheTask() {
        lab.node.deployProcess(
                Models.chain("earlier", send("tell", "out", "", ""), send("ask", "out", AWAITS_REPLY, "")));
        String instance = lab.startOrder("earlier", "e-1");
        soon().until(() -> entries(instance, Timeline.Sent.class).size() == 2);
        lab.inbox.sql("update ACT_RU_ACTINST set ASSIGNEE_ = null where PROC_INST_ID_ = '" + instance + "'");

        assertThat(entries(instance, Timeline.Sent.class))
                .extracting(Timeline.Sent::activity)
                .containsExactly("tell");
        assertThat(entries(instance, Timeline.Unconfirmed.class))
                .extracting(Timeline.Unconfirmed::activity)
                .containsExactly("ask");
    }

    @Test
    void theTimelineOfAnInstanceIncludesItsCalledInstancesAndItsCallers() {
        lab.node.deployProcess(Models.chain("check"));
        lab.node.deployProcess(Models.chain("pack", call("check", "check"), Models.userTask("pack1")));
        lab.node.deployProcess(
                Models.chain("fulfil", call("pack", "pack")).replace("<process ", "<process name='Order fulfilment' "));
        String order = runtime.startProcessInstanceByKey("fulfil", "Order 12").getId();
        String pack = calledBy(order);

        assertThat(inbox.search("Order 12").instances())
                .extracting(Timeline.Instance::name, Timeline.Instance::caller, each -> each.ended() != null)
                .containsExactlyInAnyOrder(
                        tuple("Order fulfilment", null, false),
                        tuple("pack", order, false),
                        tuple("check", pack, true));
        String check = entries(order, Timeline.Ended.class).get(0).instance();
        assertThat(inbox.search(check).instances())
                .extracting(Timeline.Instance::id)
                .containsExactlyInAnyOrder(check, pack, order);
        assertThat(inbox.progress(pack).orElseThrow().calls())
                .containsExactly(new Progress.Call("check", check, "check"));
    }

    @Test
    void theTimelineOfACalledInstanceIncludesItsParentButNotItsSiblings() {
        lab.node.deployProcess(Models.chain("item", Models.userTask("pick")));
        lab.node.deployProcess(Models.chain("batch", repeated(call("items", "item"), false, 3)));
        String batch = runtime.startProcessInstanceByKey("batch").getId();
        Progress progress = inbox.progress(batch).orElseThrow();
        assertThat(progress.tokens()).containsExactly(new Progress.Tokens("items", null, Progress.State.WAITING, 3));
        assertThat(progress.calls()).hasSize(3);
        String item = progress.calls().get(0).instance();
        assertThat(inbox.search(item).instances())
                .extracting(Timeline.Instance::id)
                .containsExactly(item, batch);
    }

    private FailedJob failedJob(String instance, FailedJob.State state) {
        return soon().until(
                        () -> inbox.search(instance).failedJobs(),
                        jobs -> jobs.size() == 1 && jobs.get(0).state() == state)
                .get(0);
    }

    @Test
    void aFailedJobIsListedWithItsError_andRetriedOnlyForItsOwnInstance() {
        lab.node.deployProcess(Models.chain(
                "billed",
                """
                <serviceTask id="bill" name="Bill it" flowable:async="true" flowable:delegateExpression="${billing}">
                  <extensionElements><flowable:failedJobRetryTimeCycle>R2/PT1H</flowable:failedJobRetryTimeCycle></extensionElements>
                </serviceTask>
                """,
                Models.userTask("archive")));
        unbillable.add("b-1");
        String instance = lab.startOrder("billed", "b-1");
        String other = lab.startOrder("billed", "b-2");
        FailedJob failing = failedJob(instance, FailedJob.State.FAILING);
        assertThat(failing)
                .extracting(FailedJob::activityName, FailedJob::error, FailedJob::exception)
                .containsExactly("Bill it", "Billing is unavailable", "java.lang.ArithmeticException");
        assertThat(failing.nextAttempt()).isAfter(Instant.now().plus(Duration.ofMinutes(50)));
        assertThat(inbox.progress(instance).orElseThrow().tokens())
                .containsExactly(new Progress.Tokens("bill", null, Progress.State.FAILED, 1));
        assertThat(inbox.search(other).failedJobs()).isEmpty();
        assertThat(inbox.retryJob(other, failing.job(), "kermit", null)).isFalse();
        assertThat(inbox.retryJob("\0😀", "\0😀", "kermit", null)).isFalse();

        // Simulate a race: the job executor makes the job executable just after the operator's retry has read the job.
        lab.inbox.sql("insert into ACT_RU_JOB (ID_, TYPE_, LOCK_OWNER_, LOCK_EXP_TIME_) values ('" + failing.job()
                + "', 'message', 'other', '2037-01-01 00:00:00')");
        assertThat(inbox.retryJob(instance, failing.job(), "kermit", null)).isFalse();
        lab.inbox.sql("delete from ACT_RU_JOB where ID_ = '" + failing.job() + "'");

        assertThat(inbox.retryJob(instance, failing.job(), "erika", null)).isTrue();
        FailedJob dead = failedJob(instance, FailedJob.State.DEAD_LETTERED);
        runtime.suspendProcessInstanceById(instance);
        failedJob(instance, FailedJob.State.SUSPENDED);
        assertThat(inbox.retryJob(instance, dead.job(), "kermit", null)).isFalse();
        runtime.activateProcessInstanceById(instance);

        unbillable.remove("b-1");
        assertThat(inbox.retryJob(instance, dead.job(), "erika", "fixed")).isTrue();
        soon().until(() -> lab.tasks(instance) == 1);
        assertThat(inbox.retryJob(instance, dead.job(), "kermit", null)).isFalse();
        assertThat(entries(instance, Timeline.Action.class))
                .map(Timeline.Action::audit)
                .map(entry -> entry.action() + " " + entry.actor() + " " + entry.why() + ": " + entry.detail())
                .containsExactly(
                        "RETRY_JOB erika null: Bill it was failing",
                        "RETRY_JOB erika fixed: Bill it was dead-lettered");
    }

    @Tag("extended")
    @Test
    void failedJobsOfProcessesThatUseAChannelAreGroupedByExceptionType_andRetriedTogether() {
        String charge =
                """
                <serviceTask id="charge" name="Charge it" flowable:async="true" flowable:delegateExpression="${billing}">
                  <extensionElements><flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle></extensionElements>
                </serviceTask>
                """;
        lab.node.deployProcess(Models.chain("charged", charge, Models.catchEvent("wait")));
        lab.node.deployProcess(Models.chain("unrelated", charge));
        lab.node.deployProcess(Models.chain("part", charge));
        lab.node.deployProcess(Models.chain("whole", call("part", "part"), Models.catchEvent("wait")));
        Map.of("j-1", "C17", "j-2", "C4", "j-3", "C290", "j-5", "C5", "j-6", "C6")
                .forEach((order, name) -> declined.put(order, new IllegalArgumentException("No card for " + name)));
        declined.put("j-4", new UnsupportedOperationException("The bank is closed"));
        List<String> orders = Stream.of("j-1", "j-2", "j-3", "j-4")
                .map(order -> lab.startOrder("charged", order))
                .toList();
        failedJob(lab.startOrder("unrelated", "j-5"), FailedJob.State.DEAD_LETTERED);
        lab.startOrder("whole", "j-6");
        soon().until(() -> lab.node.pubsub.instanceStatus().failedJobs().equals(new FailedJobs.Counts(0, 5)));

        List<FailedJobs.Group> groups = inbox.failedJobs(10).groups();
        assertThat(groups)
                .map(group -> group.process() + " " + group.counts().deadLettered() + " "
                        + group.example().cause().replaceAll("for \\w+", "for j"))
                .containsExactlyInAnyOrder(
                        "charged 3 No card for j", "charged 1 The bank is closed", "part 1 No card for j");
        runtime.suspendProcessInstanceById(orders.get(2));
        FailedJobs.Members members = inbox.failedJobsOf(groups.get(0).id(), 10);
        assertThat(members.keys().values()).containsExactlyInAnyOrder("j-1", "j-2", "j-3");
        assertThat(members.retryable()).hasSize(2);
        assertThat(inbox.suspended(10).instances())
                .contains(new SuspendedInstances.Instance(orders.get(2), "charged", "j-3"));

        declined.remove("j-1");
        declined.put("j-2", declined.get("j-4"));
        FailedJobs.Retried first =
                inbox.retryJobs(List.of("gone", members.retryable().get(0)), null, "erika", "fixed");
        assertThat(List.of(first.done(), first.others())).containsExactly(1, 1);
        assertThatThrownBy(() -> inbox.retryJobs(members.retryable(), first.operation(), "kermit", "fixed"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no bulk operation");
        inbox.retryJobs(members.retryable().subList(1, 2), first.operation(), "erika", "fixed");
        assertThat(inbox.auditOperations(Long.MAX_VALUE, 1).get(0).entries()).isEqualTo(2);
        assertThat(entries("j-1", Timeline.Action.class)).hasSize(1);
        ManagementService jobs = lab.node.engine.getManagementService();
        soon().untilAsserted(() -> {
            // Retrying a dead-letter job restores the engine's number of retries. Use them up, so that the job is
            // dead-lettered again.
            jobs.createTimerJobQuery()
                    .processInstanceId(orders.get(1))
                    .list()
                    .forEach(job -> inbox.retryJob(orders.get(1), job.getId(), "erika", null));
            assertThat(inbox.failedJobs(1).groups())
                    .as("a job that fails for another reason changes its group")
                    .extracting(group -> group.example().cause(), FailedJobs.Group::counts)
                    .containsExactly(tuple("The bank is closed", new FailedJobs.Counts(0, 2)));
        });
    }

    @Test
    void aFailingExternalWorkerJobIsListed_andARetryOffersItToTheWorkers() {
        lab.node.deployProcess(Models.chain(
                "external",
                "<serviceTask id=\"assess\" flowable:type='external-worker' flowable:topic='assess'/>",
                Models.catchEvent("wait")));
        String instance = lab.startOrder("external", "x-1");
        ManagementService jobs = lab.node.engine.getManagementService();
        var acquisition = jobs.createExternalWorkerJobAcquireBuilder().topic("assess", Duration.ofHours(1));
        String job = acquisition.acquireAndLock(1, "worker").get(0).getId();
        assertThat(inbox.search(instance).failedJobs()).isEmpty();
        jobs.createExternalWorkerJobFailureBuilder(job, "worker")
                .errorMessage("The assessor is unavailable")
                .errorDetails("status: 503")
                .retryTimeout(Duration.ofHours(1))
                .fail();

        assertThat(inbox.search(instance).failedJobs()).singleElement().satisfies(failed -> {
            assertThat(failed)
                    .extracting(FailedJob::state, FailedJob::cause, FailedJob::exception)
                    .containsExactly(FailedJob.State.FAILING, "The assessor is unavailable", null);
            assertThat(failed.nextAttempt()).isAfter(Instant.now());
            assertThat(inbox.failedJobs(10).groups())
                    .anyMatch(group -> group.example().equals(failed));
        });
        assertThat(acquisition.acquireAndLock(1, "worker")).isEmpty();
        assertThat(inbox.retryJob(instance, job, "erika", null)).isTrue();
        assertThat(acquisition.acquireAndLock(1, "worker")).hasSize(1);
        assertThat(inbox.retryJob(instance, job, "erika", null))
                .as("a worker has it")
                .isFalse();
        runtime.deleteProcessInstance(instance, null);
    }

    @Test
    void anInstanceShowsItsStatusAndTokenPositions() {
        lab.node.deployProcess(
                Models.chain(
                        "status",
                        Models.userTask("approve"),
                        "<intermediateCatchEvent id=\"rest\"><timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition></intermediateCatchEvent>"));
        String id = lab.startOrder("status", "st-1");
        assertThat(instance(id).positions())
                .containsExactly(new Timeline.Position("approve", null, Timeline.Position.Kind.USER_TASK, null, null));
        assertThat(entries(id, Timeline.Reached.class))
                .extracting(Timeline.Reached::activity)
                .containsExactly("approve");
        var tasks = lab.node.engine.getTaskService();
        tasks.complete(
                tasks.createTaskQuery().processInstanceId(id).singleResult().getId());
        assertThat(instance(id).status()).isEqualTo(Timeline.Status.RUNNING);

        runtime.suspendProcessInstanceById(id);
        assertThat(instance(id).status()).isEqualTo(Timeline.Status.SUSPENDED);
        assertThat(instance(id).positions())
                .singleElement()
                .matches(position -> position.kind() == Timeline.Position.Kind.TIMER
                        && position.due().isAfter(Instant.now()));

        runtime.deleteProcessInstance(id, null);
        assertThat(instance(id).status()).isEqualTo(Timeline.Status.CANCELLED);
        assertThat(inbox.progress(id).orElseThrow().interrupted()).containsExactly("rest");

        lab.node.deployProcess(Models.chain("status"));
        assertThat(instance(lab.startOrder("status", "st-2")).status()).isEqualTo(Timeline.Status.ENDED);
        lab.node.deployProcess(Models.chain("status")
                .replace("<endEvent id=\"end\"/>", "<endEvent id='end'><terminateEventDefinition/></endEvent>"));
        assertThat(instance(lab.startOrder("status", "st-3")).status()).isEqualTo(Timeline.Status.TERMINATED);
    }

    @Test
    void anEndedInstanceNamesItsEndEvent_andTheSubProcessThatInterruptedIt() {
        lab.node.deployProcess(Models.process(
                "revocable",
                Models.userTask("wait"),
                "<subProcess id='revocation' name='Revocation' triggeredByEvent='true'><startEvent id='s' isInterrupting='true'>"
                        + Models.eventOf("orderCompleted") + "</startEvent><endEvent id='e' name='Revoked'/>"
                        + Models.flow("s", "e") + "</subProcess>"));
        String revoked = lab.startOrder("revocable", "end-1");
        String completed = lab.startOrder("revocable", "end-2");
        assertThat(instance(revoked).ending()).isNull();

        lab.inbox.messageInState(lab.publish("completions", Models.completion("end-1", 1)), "DONE");
        var tasks = lab.node.engine.getTaskService();
        while (lab.tasks(completed) > 0) {
            tasks.complete(tasks.createTaskQuery()
                    .processInstanceId(completed)
                    .singleResult()
                    .getId());
        }

        assertThat(instance(revoked).ending()).isEqualTo(new Timeline.Ending("Revoked", "Revocation"));
        assertThat(instance(completed).ending()).isEqualTo(new Timeline.Ending("end", null));
    }

    @Test
    void failedMessagesAreGroupedByActivityAndCause() {
        lab.node.deployProcess(Models.chain("paid", Models.catchEvent("wait"), Models.service("book", "billing")));
        Map<String, RuntimeException> causes = Map.of(
                "fm-1", new IllegalArgumentException("No card for C17; ask her"),
                "fm-2", new IllegalArgumentException("No card for C4; ask her"),
                "fm-3", new UnsupportedOperationException("The bank is closed"));
        declined.putAll(causes);
        for (String order : causes.keySet()) {
            lab.startOrder("paid", order);
            lab.publish("completions", Models.completion(order, 1));
        }

        soon().untilAsserted(() -> assertThat(inbox.failedMessages().groups())
                .extracting(
                        group -> group.ids().size(), FailedMessages.Group::activity, FailedMessages.Group::exception)
                .containsExactly(
                        tuple(2, "book", "java.lang.IllegalArgumentException"),
                        tuple(1, "book", "java.lang.UnsupportedOperationException")));
        assertThat(inbox.failedMessages().groups().get(0).examples())
                .map(message -> FailureText.parse(ErrorText.parse(message.reason(), message.error())))
                .extracting(FailureText::message)
                .containsExactlyInAnyOrder("No card for C17; ask her", "No card for C4; ask her");
        declined.keySet().removeAll(causes.keySet());
    }

    private Timeline.Instance instance(String id) {
        return inbox.search(id).instances().get(0);
    }

    @Test
    void aPendingBoundaryTimerIsNotShownAsATokenAndCannotBeRetriedLikeAFailedJob() {
        lab.node.deployProcess(Models.process(
                "timed",
                Models.catchEvent("wait")
                        .replace("id=\"wait\"", "id='wait' name='Completed'")
                        .replace("intermediateCatchEvent", "receiveTask"),
                "<boundaryEvent id='timeout' attachedToRef='wait'><timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition></boundaryEvent>"
                        + Models.flow("timeout", "end")));
        String instance = lab.startOrder("timed", "t-1");
        lab.inbox.sql("update ACT_RU_EVENT_SUBSCR set CREATED_ = '2020-01-01 00:00:00' where PROC_INST_ID_ = '"
                + instance + "'");
        assertThat(inbox.progress(instance).orElseThrow())
                .isEqualTo(new Progress(
                        null,
                        Map.of("wait", "Completed"),
                        List.of("start"),
                        List.of(),
                        List.of(new Progress.Tokens("wait", null, Progress.State.OVERDUE, 1)),
                        List.of(),
                        List.of()));
        var jobs = lab.node.engine.getManagementService();
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        assertThat(inbox.retryJob(instance, timer, "erika", null)).isFalse();

        jobs.moveTimerToExecutableJob(timer);
        soon().untilAsserted(
                        () -> assertThat(inbox.progress(instance).orElseThrow().path())
                                .containsExactlyInAnyOrder("start", "timeout", "end"));
        assertThat(inbox.progress(instance).orElseThrow().tokens()).isEmpty();
        assertThat(inbox.progress(instance).orElseThrow().interrupted()).containsExactly("wait");
        assertThat(inbox.progress("\0😀")).isEmpty();
    }

    @Test
    void anInstancesProgressShowsOnlyTheBranchThatItsEventBasedGatewayTook() {
        lab.node.deployProcess(Models.definitions(
                "either",
                "<startEvent id='s'/><eventBasedGateway id='g'/>" + Models.catchEvent("done") + Models.userTask("bill")
                        + "<intermediateCatchEvent id='late'><timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition></intermediateCatchEvent>"
                        + "<sequenceFlow id='g-done' sourceRef='g' targetRef='done'/><sequenceFlow id='g-late' sourceRef='g' targetRef='late'/>"
                        + Models.flow("s", "g") + Models.flow("done", "bill")));
        String instance = lab.startOrder("either", "g-1");
        assertThat(inbox.progress(instance).orElseThrow().flows()).isEmpty();

        lab.inbox.messageInState(lab.publish("completions", Models.completion("g-1", 1)), "DONE");

        Progress progress = inbox.progress(instance).orElseThrow();
        assertThat(progress.flows()).containsExactly("g-done");
        assertThat(progress.interrupted()).isEmpty();
        assertThat(progress.path()).containsExactlyInAnyOrder("s", "g", "done");
    }

    @Test
    void anInstanceThatHasReceivedNoMessageIsShownWithTheCorrelationKeyThatItWaitsFor() {
        lab.node.deployProcess(Models.chain("renamed", Models.catchEvent("wait").replace("${auftragId}", "${number}")));
        String instance = runtime.startProcessInstanceByKey("renamed", Map.of("number", "n-77"))
                .getId();
        assertThat(inbox.search(instance).instances())
                .extracting(Timeline.Instance::correlationKey)
                .containsExactly("n-77");
    }

    @ParameterizedTest
    @CsvSource({"kept, kept, wait", "moved, moved-on, wait", "mapped, mapped, renamed"})
    void aMigratedInstanceIsListedAsWaitingUnderItsNewProcessDefinition(String from, String to, String activity) {
        String model = Models.process(
                from,
                "<receiveTask id='wait' name='Old'>" + Models.eventOf("orderCompleted") + "</receiveTask>",
                "<boundaryEvent id='cancel' attachedToRef='wait'>" + Models.eventOf("request") + "</boundaryEvent>"
                        + Models.flow("cancel", "end"));
        lab.node.deployProcess(model);
        String instance = lab.startOrder(from, from + "-1");
        lab.inbox.sql("update ACT_RU_EVENT_SUBSCR set CREATED_ = '2020-01-01 00:00:00' where PROC_INST_ID_ = '"
                + instance + "'");
        ProcessDefinition old = latest(from);
        lab.node.deployProcess(model.replace(from, to).replace("Old", "New").replace("wait", activity));
        String current = latest(to).getId();
        var migration = lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(current);
        if (!activity.equals("wait")) {
            migration.addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("wait", activity));
        }
        migration.migrate(instance);
        lab.node.engine.getRepositoryService().deleteDeployment(old.getDeploymentId());

        for (List<WaitingInstance> waits : List.of(
                inbox.waiting(100).instances(),
                inbox.overdue(100).instances(),
                inbox.waiting(new Waits.Filter(to, activity, null, null, false), null, 100)
                        .instances(),
                inbox.search(from + "-1").waiting())) {
            assertThat(waits)
                    .filteredOn(wait -> wait.instance().equals(instance) && !wait.optional())
                    .extracting(WaitingInstance::definition, WaitingInstance::activity, WaitingInstance::activityName)
                    .containsExactly(tuple(current, activity, "New"));
        }
        assertThat(inbox.progress(instance).orElseThrow().tokens())
                .containsExactly(new Progress.Tokens(activity, null, Progress.State.OVERDUE, 1));
    }

    private ProcessDefinition latest(String key) {
        return lab.node
                .engine
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey(key)
                .latestVersion()
                .singleResult();
    }

    @Test
    void theTimelineSurvivesTheDeletionOfItsProcessDefinition() {
        lab.node.deployProcess(Models.chain("removed", send("tell", "out", "", SYNCHRONOUS)));
        String instance = lab.startOrder("removed", "d-1");
        var repository = lab.node.engine.getRepositoryService();
        repository.deleteDeployment(repository
                .createProcessDefinitionQuery()
                .processDefinitionKey("removed")
                .singleResult()
                .getDeploymentId());
        assertThat(entries(instance, Timeline.Ended.class)).hasSize(1);
        assertThat(inbox.progress(instance)).isEmpty();
    }
}
