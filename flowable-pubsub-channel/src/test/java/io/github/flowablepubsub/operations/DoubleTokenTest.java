package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.base.Splitter;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.engine.delegate.event.FlowableActivityCancelledEvent;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how an operator removes a double token. Afterwards, each order must be billed exactly once, and its process
 * instance must end. Flowable's history is off.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DoubleTokenTest {

    private static final String EVENT = Models.eventOf("orderCompleted");
    private static final String WAIT = Models.catchEvent("wait");
    private static final String TWICE = "<parallelGateway id='twice'/>";
    private static final String JOB = "<manualTask id='job' flowable:async='true'/>";
    private static final String PARALLEL = "<parallelGateway id='fork'/><parallelGateway id='join'/>";
    private static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";
    private static final String TWO_ELEMENTS =
            "<multiInstanceLoopCharacteristics><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics>";
    private static final String DOUBLE_IN_SUB =
            "<startEvent id='in'/><endEvent id='out'/>" + TWICE + WAIT + flows("in twice wait out, twice wait");
    private static final String REPLY =
            """
            <flowable:triggerEventType>orderCompleted</flowable:triggerEventType>
            <flowable:triggerEventCorrelationParameter name="auftragId" value="${auftragId}"/>
            """;
    private static final Executor OWN_THREAD = work -> new Thread(work).start();

    /** Models with surplus tokens at the activity {@code wait}. */
    enum Shape {
        PLAIN(TWICE + WAIT, "start twice wait bill end, twice wait"),
        THREE_TOKENS(TWICE + WAIT, "start twice wait bill end, twice wait, twice wait"),
        BPMN_MESSAGE(TWICE + Models.catchMessage("wait"), "start twice wait bill end, twice wait"),
        IN_SUB_PROCESS(
                "<subProcess id='sub'>" + DOUBLE_IN_SUB + "</subProcess>" + timerOn("sub"),
                "start sub bill end, late bill"),
        SUB_PROCESS_TWICE(
                TWICE + "<subProcess id='sub'><startEvent id='in'/>" + WAIT + flows("in wait") + "</subProcess>"
                        + timerOn("sub"),
                "start twice sub bill end, twice sub, late bill"),
        PARALLEL_BRANCH(
                TWICE + PARALLEL + WAIT + userTask("pack"),
                "start fork twice wait join bill end, twice wait, fork pack join"),
        OTHER_BRANCH_AT_JOIN(TWICE + PARALLEL + WAIT, "start fork twice wait join bill end, twice wait, fork join"),
        NESTED_JOINS(
                TWICE + PARALLEL + "<parallelGateway id='split'/><parallelGateway id='merge'/>" + WAIT
                        + userTask("pack") + userTask("ship"),
                "start fork split twice wait merge join bill end, twice wait, split pack merge, fork ship join"),
        BEFORE_FORK(
                TWICE + PARALLEL + WAIT + userTask("pack"),
                "start twice wait fork pack join bill end, twice wait, fork join"),
        INCLUSIVE_JOIN(
                TWICE + WAIT + "<inclusiveGateway id='join'/>",
                "start twice wait join bill end, twice wait, twice join"),
        BOUNDARY_TIMER(
                TWICE + "<receiveTask id='wait'>" + EVENT + "</receiveTask>" + timerOn("wait"),
                "start twice wait bill end, twice wait, late bill"),
        EVENT_GATEWAY(
                TWICE + WAIT + "<eventBasedGateway id='first'/><intermediateCatchEvent id='late'>" + TIMER
                        + "</intermediateCatchEvent>",
                "start twice first wait bill end, twice first late bill"),
        BESIDE_EVENT_SUB_PROCESS(
                TWICE + WAIT + "<subProcess id='sub' triggeredByEvent='true'><startEvent id='in'>"
                        + Models.eventOf("request") + "</startEvent><endEvent id='out'/>" + flows("in out")
                        + "</subProcess>",
                "start twice wait bill end, twice wait"),
        SEND_TASK(
                TWICE
                        + Models.sendTask("wait", "request", "requests", REPLY)
                                .replace("flowable:type=", "flowable:triggerable='true' flowable:type="),
                "start twice wait bill end, twice wait");

        final String elements;
        final String paths;

        Shape(String elements, String paths) {
            this.elements = elements;
            this.paths = paths;
        }
    }

    /** Models in which two tokens wait for one message, and neither may be removed. */
    enum Needed {
        MULTI_INSTANCE(
                "<receiveTask id='wait'>" + EVENT + TWO_ELEMENTS + "</receiveTask>",
                "start wait bill end",
                "no double token"),
        MULTI_INSTANCE_SUB_PROCESS(
                "<subProcess id='sub'>" + TWO_ELEMENTS + "<startEvent id='in'/>" + WAIT + flows("in wait")
                        + "</subProcess>",
                "start sub bill end",
                "no double token"),
        WITHIN_ONE_ELEMENT(
                "<subProcess id='sub'>" + TWO_ELEMENTS + DOUBLE_IN_SUB + "</subProcess>",
                "start sub bill end",
                "multi-instance"),
        TWO_ACTIVITIES(
                PARALLEL + WAIT + Models.catchEvent("other"),
                "start fork wait join bill end, fork other join",
                "no double token"),
        BOUNDARY_EVENT(
                TWICE + userTask("pack") + "<boundaryEvent id='wait' attachedToRef='pack'>" + EVENT
                        + "</boundaryEvent>",
                "start twice pack end, twice pack, wait bill end",
                "no double token"),
        JOIN_OF_BOTH(
                PARALLEL + WAIT + "<exclusiveGateway id='which'/>",
                "start fork wait which join bill end, fork wait, which join",
                "parallel gateway join"),
        FORK_TWICE(
                TWICE + "<task id='fork'/><parallelGateway id='join'/>" + WAIT + userTask("pack"),
                "start twice fork wait join bill end, twice fork pack join",
                "parallel gateway join"),
        SUB_PROCESS_WITH_OTHER_WORK(
                TWICE + "<subProcess id='sub'><startEvent id='in'/>" + WAIT + userTask("pack")
                        + flows("in wait, in pack") + "</subProcess>",
                "start twice sub bill end, twice sub",
                "started more than once");

        final String elements;
        final String paths;
        final String refusal;

        Needed(String elements, String paths, String refusal) {
            this.elements = elements;
            this.paths = paths;
            this.refusal = refusal;
        }
    }

    private record Order(String key, String instance, String topic) {}

    private final Multiset<String> bookings = ConcurrentHashMultiset.create();
    private final Map<String, Runnable> beforeBooking = new ConcurrentHashMap<>();
    private final Database database = database().create();
    private final FragileSource fragile = new FragileSource(database.pool());
    private final Lab lab = startLab();
    private final PubSubInboxService service = lab.node.pubsub.inbox();
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private int orders;

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    TestDatabase database() {
        return TestDatabase.H2;
    }

    void configure(ProcessEngineConfigurationImpl engine) {
        engine.setAsyncExecutorActivate(false).setHistoryLevel(HistoryLevel.NONE);
    }

    private Lab startLab() {
        JavaDelegate billing = execution -> {
            String key = (String) execution.getVariable("auftragId");
            beforeBooking.getOrDefault(key, () -> {}).run();
            bookings.add(key);
        };
        Lab started = Lab.start(database, Map.of("billing", billing), settings -> settings, engine -> {
            engine.setDataSource(fragile.source());
            configure(engine);
        });
        started.server.createTopic("requests");
        started.node.deployEvents(
                Map.of("r.event", Models.event("request"), "r.channel", Models.outbound("requests", "{}")));
        return started.channel("events", "{}").messageChannel("messages", Shape.BPMN_MESSAGE.name(), "{}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @EnumSource
    void allButOneTokenCanBeRemovedBeforeTheMessageArrives(Shape shape) {
        Order order = start(shape);
        long timers = timers(order);

        removeDoubles(order);

        assertThat(timers(order)).isEqualTo(Math.min(timers, 1));
        assertThat(waits(order)).hasSize(1);
        assertEachWaitIsRefused(order, "no double token");
        assertThat(bookings.count(order.key())).isZero();
        assertThat(runJobs(order)).isEqualTo(shape == Shape.SEND_TASK ? 1 : 0);
        lab.complete(order.topic(), order.key(), "DONE");
        assertBilledOnceAndEnded(order);
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorCanDeliverAParkedMessageToOneTokenAndRemoveTheSurplusTokens(Shape shape) {
        Order order = start(shape);

        assertThat(deliverAndRemove(park(order))).isInstanceOf(RepairResult.Done.class);

        assertBilledOnceAndEnded(order);
    }

    @ParameterizedTest
    @EnumSource
    void aSurplusTokenCanBeRemovedAfterTheOtherTokenGotTheMessage(Shape shape) {
        Order order = start(shape);
        deliver(park(order));
        assertThat(doubles(order)).isNotEmpty().allMatch(token -> token.leftBehindAt() != null);

        removeDoubles(order);

        assertBilledOnceAndEnded(order);
    }

    @ParameterizedTest
    @EnumSource
    void removalIsRefusedIfTheProcessMayNeedTheToken(Needed model) {
        Order order = start(model.name(), model.elements, model.paths);
        InboxMessage parked = park(order);
        int waits = waits(order).size();

        assertThat(doubles(order)).allMatch(token -> token.obstacle() != null);
        assertEachWaitIsRefused(order, model.refusal);
        assertThat(deliverAndRemove(parked)).isInstanceOf(RepairResult.Refused.class);
        deliver(parked);

        assertEachWaitIsRefused(order, model.refusal, "no double token");
        assertThat(waits(order)).hasSize(waits - 1);
    }

    @Test
    void removalIsRefusedIfTheTwoWaitingTokensBelongToDifferentInstances() {
        Order order = start("single", WAIT, "start wait bill end");
        lab.startOrder("single", order.key());

        assertThat(deliverAndRemove(park(order))).asString().contains("Refused", "no token to remove");
        assertEachWaitIsRefused(order, "no double token");
    }

    @Test
    void removalIsRefusedIfTheTwoTokensWaitWithDifferentCorrelationKeys() {
        Order order = start("keys", TWICE + WAIT.replace("${auftragId}", "${execution.id}"), Shape.PLAIN.paths);

        assertThat(doubles(order)).isEmpty();
        assertEachWaitIsRefused(order, "no double token");
    }

    @Test
    void aTokenDoesNotBecomeSurplusWhenATokenWithAnotherKeyIsTriggered() {
        Order order = start(
                "parcels",
                TWICE + WAIT + userTask("pack") + Models.catchEvent("other"),
                "start twice wait bill end, twice pack wait, twice other end");
        var tasks = lab.node.engine.getTaskService();
        var pack = tasks.createTaskQuery().processInstanceId(order.instance()).singleResult();
        runtime.setVariableLocal(pack.getExecutionId(), "auftragId", "second parcel");
        tasks.complete(pack.getId());
        String other = runtime.createExecutionQuery()
                .processInstanceId(order.instance())
                .activityId("other")
                .singleResult()
                .getId();
        assertThat(service.deliver(park(order).seen(), other, "erika")).isInstanceOf(RepairResult.Done.class);

        lab.complete(order.topic(), "second parcel", "DONE");

        assertEachWaitIsRefused(order, "no double token");
        lab.complete(order.topic(), order.key(), "DONE");
        assertBilledOnceAndEnded(order);
    }

    @Test
    void eitherOfTwoTokensInALoopCanBeRemoved_butNotTheLastRemainingToken() {
        for (int removed = 0; removed < 2; removed++) {
            Order order = start("loop", TWICE + WAIT, "start twice wait bill wait, twice wait");
            deliver(park(order));
            List<DoubleToken> tokens = doubles(order);
            assertThat(tokens).map(token -> token.leftBehindAt() != null).containsExactly(true, false);

            assertThat(remove(tokens.get(removed))).isEqualTo(new RemovalResult.Done());

            assertEachWaitIsRefused(order, "no double token");
            lab.complete(order.topic(), order.key(), "DONE");
            assertEachWaitIsRefused(order, "no double token");
        }
    }

    @Test
    void aSurplusTokenCannotBeRemovedIfTheTriggeredTokenWasCancelled() {
        Order order = start("undone", TWICE + WAIT + userTask("pack"), "start twice wait pack bill end, twice wait");
        deliver(park(order));

        runtime.createChangeActivityStateBuilder()
                .processInstanceId(order.instance())
                .moveActivityIdTo("pack", "end")
                .changeState();

        assertEachWaitIsRefused(order, "no double token");
    }

    @Test
    void aSurplusTokenCanBeRemovedIfAnEarlierReleaseDeliveredTheMessageToTheOtherToken() {
        Order order = start(Shape.PLAIN);
        deliver(park(order));
        lab.database.update("update FLW_PUBSUB_AUDIT set DETAIL_ = 'was PARKED AMBIGUOUS' where INSTANCE_ID_ = '"
                + order.instance() + "'");

        removeDoubles(order);

        assertBilledOnceAndEnded(order);
    }

    @Test
    void removingTheLastTokenOfACalledProcessResumesItsCaller() {
        lab.node.deployProcess(Models.definitions("called", DOUBLE_IN_SUB));
        Order caller = start(
                "caller",
                "<callActivity id='call' calledElement='called' flowable:inheritVariables='true'/>",
                "start call bill end");
        String called = runtime.createProcessInstanceQuery()
                .superProcessInstanceId(caller.instance())
                .singleResult()
                .getId();
        deliver(park(caller));

        removeDoubles(new Order(caller.key(), called, caller.topic()));

        assertBilledOnceAndEnded(caller);
    }

    @Test
    void removingATokenRequiresAReasonAndAnActiveInstance_andIsAudited() {
        Order order = start(Shape.PLAIN);
        DoubleToken token = doubles(order).get(1);
        assertThatThrownBy(() -> service.removeToken(order.instance(), token.subscription(), "erika", " "))
                .hasMessageContaining("reason is missing");
        assertThat(service.removeToken("\0😀", "", "erika", "why")).isInstanceOf(RemovalResult.Refused.class);
        runtime.suspendProcessInstanceById(order.instance());
        assertEachWaitIsRefused(order, "suspended");
        runtime.activateProcessInstanceById(order.instance());

        assertThat(remove(token)).isEqualTo(new RemovalResult.Done());

        assertThat(remove(token)).asString().contains("Refused", "been removed");
        assertThat(actions(order))
                .extracting(AuditEntry::action, AuditEntry::actor, AuditEntry::why, AuditEntry::correlationKey)
                .containsExactly(tuple("REMOVE_TOKEN", "erika", "handed over twice", order.key()));
    }

    @Test
    void aTokenRemovalIsRolledBackIfTheNextServiceTaskFails() {
        Order order = start(Shape.IN_SUB_PROCESS);
        beforeBooking.put(order.key(), () -> {
            throw new IllegalStateException("billing is down");
        });
        InboxMessage parked = park(order);

        assertThat(deliverAndRemove(parked)).asString().contains("Refused", "rolled back");
        assertThat(doubles(order)).hasSize(2);
        assertThat(actions(order)).isEmpty();
        assertThat(service.get(parked.id()).orElseThrow().state()).isEqualTo(MessageState.PARKED);

        deliver(parked);
        try (LogLines log = new LogLines()) {
            assertEachWaitIsRefused(order, "the token stays");
            assertThat(log.all()).anySatisfy(line -> assertThat(line)
                    .startsWith("WARN Token not removed")
                    .contains("\n\tat " + DoubleTokenTest.class.getName())
                    .doesNotContain("billing is down"));
        }
        beforeBooking.remove(order.key());
        removeDoubles(order);
        assertBilledOnceAndEnded(order);
    }

    @Test
    void ifTwoOperatorsConcurrentlyRemoveOneOfTwoTokensEach_onlyOneRemovalSucceeds() {
        for (int round = 0; round < 5; round++) {
            Order order = start(Shape.PLAIN);

            List<CompletableFuture<RemovalResult>> clicks = doubles(order).stream()
                    .map(token -> CompletableFuture.supplyAsync(() -> remove(token), OWN_THREAD))
                    .toList();

            assertThat(clicks.stream().map(CompletableFuture::join)).containsOnlyOnce(new RemovalResult.Done());
            assertThat(waits(order)).hasSize(1);
        }
    }

    @Test
    void removingATokenReturnsBusyWhileAMessageIsBeingDeliveredToItsInstance() {
        Order order = start(Shape.PLAIN);
        List<DoubleToken> tokens = doubles(order);
        CompletableFuture<RemovalResult> meanwhile = new CompletableFuture<>();
        beforeBooking.put(order.key(), () -> meanwhile
                .completeAsync(() -> remove(tokens.get(1)), OWN_THREAD)
                .join());

        service.deliver(park(order).seen(), tokens.get(0).execution(), "max");

        assertThat(meanwhile).isCompletedWithValueMatching(RemovalResult.Busy.class::isInstance);
        removeDoubles(order);
        assertBilledOnceAndEnded(order);
    }

    @Test
    void tokensThatWaitForABroadcastAreNotDoubleTokens_butTokensAtOtherWaitsStillAre() {
        lab.node.deployEvents(Map.of("released.event", Models.event("released")));
        lab.channel("news", "{\"cardinality\": \"all\"}", "{\"jsonField\": \"type\"}");
        Order order = start(
                "broadcast",
                TWICE + "<subProcess id='sub'><startEvent id='in'/>" + Models.catchEvent("wait", "released")
                        + flows("in wait") + "</subProcess>",
                "start twice sub bill end, twice sub, twice sub");

        assertThat(doubles(order)).isEmpty();
        assertEachWaitIsRefused(order, "no double token");
        assertThat(doubles(start(Shape.PLAIN))).hasSize(2);

        String release = "{\"type\": \"released\", \"auftragId\": \"%s\"}".formatted(order.key());
        lab.inbox.messageInState(lab.publish("news", release), "DONE");
        assertThat(bookings.count(order.key())).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                JOB,
                "<manualTask id='job' flowable:async='true' flowable:exclusive='false'/>",
                "<callActivity id='job' calledElement='billing' flowable:inheritVariables='true'/>"
            })
    void aSurplusTokenCannotBeRemovedWhileTheOtherTokensJobIsRunning(String job) {
        lab.node.deployProcess(Models.definitions(
                "billing", "<startEvent id='in'/>" + JOB + Models.service("bill", "billing") + flows("in job bill")));
        Order order = start(
                "async",
                TWICE + WAIT + job,
                "start twice wait job, twice wait, " + (job.contains("callActivity") ? "job end" : "job bill end"));
        CompletableFuture<RemovalResult> meanwhile = new CompletableFuture<>();
        beforeBooking.put(order.key(), () -> meanwhile
                .completeAsync(() -> remove(doubles(order).get(0)), OWN_THREAD)
                .join());
        deliver(park(order));

        AsyncExecutor executor = lab.node.engine.getProcessEngineConfiguration().getAsyncExecutor();
        executor.start();
        try {
            Lab.eventually(
                    "the job's end",
                    () -> meanwhile.isDone() && database.count("ACT_RU_JOB", "LOCK_OWNER_ is not null") == 0);
        } finally {
            executor.shutdown();
        }

        assertThat(meanwhile.join()).asString().contains("Busy", "A job of the instance is running");
        removeDoubles(order);
        assertBilledOnceAndEnded(order);
    }

    @Test
    void theExpiredJobLockOfADeadNodeDoesNotPreventARemoval() {
        Order order = start("dead", TWICE + WAIT + JOB, "start twice wait job bill end, twice wait");
        deliver(park(order));
        database.update("update ACT_RU_JOB set LOCK_OWNER_ = 'dead', LOCK_EXP_TIME_ = timestamp '2020-01-01 00:00:00'"
                + " where PROCESS_INSTANCE_ID_ = '" + order.instance() + "'");

        removeDoubles(order);

        assertThat(runJobs(order)).isOne();
        assertBilledOnceAndEnded(order);
    }

    @Test
    void aTokenRemovalCanBeRetriedAfterADatabaseFailure() {
        Order order = start(Shape.PLAIN);
        deliver(park(order));
        DoubleToken token = doubles(order).get(0);

        fragile.refuse(sql -> sql.contains("insert into flw_pubsub_audit"), new SQLException("gone", "08006"));
        try {
            assertThat(remove(token)).asString().contains("Busy", "The database failed");
        } finally {
            fragile.heal();
        }

        assertThat(remove(token)).isEqualTo(new RemovalResult.Done());
        assertBilledOnceAndEnded(order);
    }

    @Test
    void aDeliveryIsRolledBackIfAListenerEndsATokenThatWasSelectedForRemoval() {
        Order order = start(Shape.THREE_TOKENS);
        InboxMessage parked = park(order);
        List<DoubleToken> tokens = doubles(order);
        var listener = new AbstractFlowableEngineEventListener() {
            @Override
            protected void activityCancelled(FlowableActivityCancelledEvent event) {
                var executions = CommandContextUtil.getExecutionEntityManager();
                executions.deleteExecutionAndRelatedData(
                        executions.findById(tokens.get(2).execution()), "by the app", false, false, false, null);
            }
        };

        runtime.addEventListener(listener);
        try {
            assertThat(service.deliverAndRemoveTokens(
                            parked.seen(), tokens.get(0).execution(), "erika", "twice"))
                    .asString()
                    .contains("Refused", "changed meanwhile");
        } finally {
            runtime.removeEventListener(listener);
        }

        assertThat(doubles(order)).hasSize(3);
        assertThat(bookings.count(order.key())).isZero();
    }

    private Order start(Shape shape) {
        return start(shape.name(), shape.elements, shape.paths);
    }

    private Order start(String process, String elements, String paths) {
        lab.deployWithMessage(
                process,
                "<startEvent id='start'/><endEvent id='end'/>" + Models.service("bill", "billing") + elements
                        + flows(paths));
        String key = "A-" + ++orders;
        return new Order(
                key, lab.startOrder(process, key), process.equals(Shape.BPMN_MESSAGE.name()) ? "messages" : "events");
    }

    /**
     * Returns the sequence flows for comma-separated paths of element ids. For example, {@code a b c, a c} connects a
     * to b, b to c, and a to c.
     */
    private static String flows(String paths) {
        StringBuilder flows = new StringBuilder();
        for (String path : Splitter.on(", ").split(paths)) {
            List<String> nodes = Splitter.on(' ').splitToList(path);
            for (int i = 1; i < nodes.size(); i++) {
                flows.append(Models.flow(nodes.get(i - 1), nodes.get(i)));
            }
        }
        return flows.toString();
    }

    private static String timerOn(String activity) {
        return "<boundaryEvent id='late' attachedToRef='" + activity + "'>" + TIMER + "</boundaryEvent>";
    }

    private int runJobs(Order order) {
        var management = lab.node.engine.getManagementService();
        var jobs =
                management.createJobQuery().processInstanceId(order.instance()).list();
        jobs.forEach(job -> management.executeJob(job.getId()));
        return jobs.size();
    }

    private long timers(Order order) {
        return lab.node
                .engine
                .getManagementService()
                .createTimerJobQuery()
                .processInstanceId(order.instance())
                .count();
    }

    private InboxMessage park(Order order) {
        runJobs(order);
        return service.get(lab.complete(order.topic(), order.key(), "PARKED").id())
                .orElseThrow();
    }

    private String firstReceiver(InboxMessage parked) {
        return Objects.requireNonNull(service.candidates(parked.id()).get(0).execution());
    }

    private void deliver(InboxMessage parked) {
        assertThat(service.deliver(parked.seen(), firstReceiver(parked), "erika"))
                .isInstanceOf(RepairResult.Done.class);
    }

    private RepairResult deliverAndRemove(InboxMessage parked) {
        return service.deliverAndRemoveTokens(parked.seen(), firstReceiver(parked), "erika", "handed over twice");
    }

    private List<DoubleToken> doubles(Order order) {
        return service.doubleTokens(order.instance());
    }

    private RemovalResult remove(DoubleToken token) {
        return service.removeToken(token.instance(), token.subscription(), "erika", "handed over twice");
    }

    private void removeDoubles(Order order) {
        do {
            assertThat(remove(doubles(order).get(0))).isEqualTo(new RemovalResult.Done());
        } while (!doubles(order).isEmpty());
    }

    private List<WaitingInstance> waits(Order order) {
        return service.search(order.instance()).waiting();
    }

    private Stream<AuditEntry> actions(Order order) {
        return service.search(order.key()).entries().stream()
                .filter(Timeline.Action.class::isInstance)
                .map(entry -> ((Timeline.Action) entry).audit());
    }

    private void assertEachWaitIsRefused(Order order, String... reasons) {
        assertThat(waits(order)).isNotEmpty().allSatisfy(wait -> assertThat(
                        service.removeToken(wait.instance(), wait.subscription(), "erika", "a try"))
                .asString()
                .contains("Refused")
                .containsAnyOf(reasons)
                .doesNotContain("state in Flowable"));
    }

    private void assertBilledOnceAndEnded(Order order) {
        var tasks = lab.node.engine.getTaskService();
        tasks.createTaskQuery()
                .processInstanceId(order.instance())
                .list()
                .forEach(task -> tasks.complete(task.getId()));
        assertThat(bookings.count(order.key())).as("bookings").isEqualTo(1);
        assertThat(runtime.createExecutionQuery()
                        .processInstanceId(order.instance())
                        .list())
                .isEmpty();
        assertThat(timers(order)).isZero();
    }
}
