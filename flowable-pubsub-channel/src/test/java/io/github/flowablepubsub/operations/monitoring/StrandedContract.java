package io.github.flowablepubsub.operations.monitoring;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.lab.CommitBarrier;
import io.github.flowablepubsub.lab.Instances;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.ManualJobs;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.OtherNode;
import io.github.flowablepubsub.lab.StrandedRepair;
import io.github.flowablepubsub.operations.InstanceStatus.StrandedInstance;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Strands instances without a token or at a join, and checks the periodic check's repair and the manual's. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StrandedContract {
    private static final String WAIT = Models.catchEvent("wait");
    private static final String SHIP = Models.service("ship", "ship");
    private static final String CALL =
            "<callActivity id=\"call\" calledElement='called' flowable:inheritVariables='true'/>";
    private static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";
    private static final String DEADLINE =
            "<boundaryEvent id='deadline' attachedToRef='sub'>" + TIMER + "</boundaryEvent>";
    private static final String LISTENER =
            "<subProcess id='listener' triggeredByEvent='true'><startEvent id='remind' isInterrupting='false'>" + TIMER
                    + "</startEvent><userTask id='phone'/>" + Models.flow("remind", "phone") + "</subProcess>";
    private static final String BRANCHES = "<startEvent id='begin'/><parallelGateway id='fork'/>"
            + "<serviceTask id='book' flowable:async='true' flowable:exclusive='false' flowable:delegateExpression='${barrier}'/>"
            + WAIT + Models.service("note", "barrier")
            + Models.flow("begin", "fork") + Models.flow("fork", "book") + Models.flow("fork", "wait")
            + Models.flow("wait", "note");

    /** One branch books and reaches the join. The other waits for a user, unless a message cancels it. */
    private static final String JOINED = inner(
                    "<parallelGateway id=\"fork\"/>", Models.userTask("pack"), "<parallelGateway id=\"join\"/>")
            + Models.service("book", "book") + Models.flow("fork", "book") + Models.flow("book", "join")
            + "<boundaryEvent id='cancel' attachedToRef='pack'>" + Models.eventOf("orderCompleted") + "</boundaryEvent>"
            + "<endEvent id='cancelled'/>" + Models.flow("cancel", "cancelled");

    private static final String OUTER_JOIN = JOINED.replace(
            Models.flow("join", "finish"),
            "<parallelGateway id='outer'/>" + Models.flow("join", "outer") + Models.flow("fork", "outer")
                    + Models.flow("outer", "finish"));

    private final CommitBarrier barrier = new CommitBarrier();
    private final AtomicInteger shipments = new AtomicInteger();
    private final AtomicInteger bookings = new AtomicInteger();
    private volatile Consumer<Object> beforeShipment = order -> {};
    private RuntimeService runtime;
    private ManagementService management;
    private ManualJobs jobs;
    private LogLines log;
    private int orders;
    Lab lab;

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        JavaDelegate ship = execution -> {
            beforeShipment.accept(execution.getVariable("auftragId"));
            shipments.incrementAndGet();
        };
        JavaDelegate book = execution -> bookings.incrementAndGet();
        lab = Lab.start(
                kind().create(),
                Map.of("barrier", barrier, "ship", ship, "book", book),
                // The background check then runs only at the start, and ends no scope before a test has looked.
                settings -> settings.setSweepInterval(Duration.ofSeconds(30)),
                engine -> engine.setAsyncExecutorActivate(false));
        lab.channel("orders", "{}");
        runtime = lab.node.engine.getRuntimeService();
        management = lab.node.engine.getManagementService();
        jobs = new ManualJobs(lab.node.engine);
    }

    @BeforeEach
    void reset() {
        beforeShipment = order -> {};
        shipments.set(0);
        bookings.set(0);
        log = new LogLines();
    }

    @AfterEach
    void deleteInstances() {
        barrier.open();
        log.close();
        Instances.deleteAll(lab.node.engine);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    static String subProcess(String attributes, String content) {
        return "<subProcess id=\"sub\" " + attributes + ">" + content + "</subProcess>";
    }

    private static String times(int count, boolean sequential) {
        return "<multiInstanceLoopCharacteristics isSequential='%s'><loopCardinality>%s</loopCardinality></multiInstanceLoopCharacteristics>"
                .formatted(sequential, count);
    }

    /** Returns the content of a sub-process that runs these elements in sequence. */
    static String inner(String... elements) {
        return Models.chainOf(elements).replace("\"start\"", "\"begin\"").replace("\"end\"", "\"finish\"");
    }

    static Stream<Named<String>> stalling() {
        String besideAJoin = Models.chainOf(subProcess("", BRANCHES), "<parallelGateway id=\"join\"/>")
                + Models.flow("start", "join");
        return Stream.of(
                Named.of("process", BRANCHES),
                Named.of("process with an event sub-process", BRANCHES + LISTENER),
                Named.of("sub-process", Models.chainOf(subProcess("", BRANCHES))),
                Named.of("sub-process with listeners", Models.chainOf(subProcess("", BRANCHES + LISTENER)) + DEADLINE),
                Named.of("sub-process for which a join waits", besideAJoin),
                Named.of(
                        "parallel multi-instance",
                        Models.chainOf(subProcess("", times(1, false) + BRANCHES)) + DEADLINE),
                Named.of("sequential multi-instance", Models.chainOf(subProcess("", times(1, true) + BRANCHES))));
    }

    @ParameterizedTest
    @MethodSource("stalling")
    void theCheckEndsAScopeWithoutAToken_andTheCallerGoesOn(String process) {
        String caller = startCaller(CALL, process);
        String called = calledBy(caller);
        endBothBranchesAtOnce();
        assertThat(lab.node.pubsub.inbox().search(called).withoutToken()).containsExactly(called);
        assertThat(lab.node.pubsub.inbox().search(caller).withoutToken()).containsExactly(called);
        assertThat(lab.node.pubsub.inbox().search(caller).strandedAt()).isEmpty();
        assertThat(StrandedRepair.find(lab.database)).as("the manual's query").hasSize(1);
        assertThat(shipments).hasValue(0);

        assertThat(counted()).isZero();

        assertThatTheOrderEnds(0);
        assertThat(barrier.arrivals()).as("one call of each branch's step").isEqualTo(2);
        assertThat(warnings()).isEmpty();
        assertThat(repairsOf(called)).singleElement().returns("Periodic check", AuditEntry::actor);
        assertThat(lab.node.pubsub.inbox().search(caller).instances())
                .hasSize(2)
                .allMatch(each -> each.status() == Timeline.Status.ENDED);
    }

    @ParameterizedTest
    @MethodSource("stalling")
    void aStallThatNoMessageHasReachedIsOnlyReported_andTheDocumentedRepairLetsTheCallerGoOn(String process) {
        String called = calledBy(startCaller(CALL, process));
        String wait =
                runtime.createExecutionQuery().activityId("wait").singleResult().getId();
        endBothBranchesAtOnce(
                () -> CompletableFuture.runAsync(() -> runtime.trigger(wait), task -> new Thread(task).start())
                        .orTimeout(1, MINUTES)::join);

        assertThat(counted()).isEqualTo(1);
        assertThat(counted()).isEqualTo(1);
        assertThat(warnings()).singleElement().asString().contains(called, "#an-instance-is-stranded");
        assertThat(shipments).hasValue(0);
        assertThat(repairsOf(called)).isEmpty();

        StrandedRepair.repair(management, Iterables.getOnlyElement(StrandedRepair.find(lab.database)));

        assertThatTheOrderEnds(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLW_PUBSUB_LANE where CHANNEL_KEY_ = '#instance'", "FLW_PUBSUB_INBOX"})
    void eitherItsLockOrItsMessageShowsThatAMessageHasReachedAnInstance(String removedByRetention) {
        startCaller(CALL, BRANCHES);
        endBothBranchesAtOnce();
        lab.database.update("delete from " + removedByRetention);

        assertThat(counted()).isZero();
        assertThatTheOrderEnds(0);
    }

    @Test
    void twoNodesEndAScopeOnce() {
        try (Node other = lab.anotherNode()) {
            String called = calledBy(startCaller(CALL, BRANCHES));
            endBothBranchesAtOnce();
            CompletableFuture<Long> second = new CompletableFuture<>();
            beforeShipment = order -> {
                beforeShipment = next -> {};
                Thread check = new Thread(() -> second.complete(RuntimeInternals.countStranded(other.pubsub)));
                check.start();
                Lab.eventually(
                        "the other node to ask for the lock",
                        () -> second.isDone()
                                || Stream.of(check.getStackTrace())
                                        .anyMatch(frame -> frame.getMethodName().equals("lockInstance")));
            };

            assertThat(counted()).isZero();
            assertThat(second).succeedsWithin(Duration.ofMinutes(1));
            assertThat(repairsOf(called)).hasSize(1);
        }
        assertThatTheOrderEnds(0);
    }

    @Test
    void aNodeThatDeliversNoMessagesRunsNoSteps() {
        String called = calledBy(startCaller(CALL, BRANCHES));
        endBothBranchesAtOnce();

        try (Node other = Node.start(
                lab.database,
                Node.settings(lab.server.endpoint()).setRelayEnabled(false),
                engine -> engine.setAsyncExecutorActivate(false))) {
            Lab.eventually("the report", () -> RuntimeInternals.countStranded(other.pubsub) == 1);
        }

        assertThat(repairsOf(called)).isEmpty();
        assertThat(log.all()).noneMatch(line -> line.contains("Scope not ended"));
    }

    @Test
    void theCheckWaitsForADeliveryToTheCaller() {
        String caller = startCaller(CALL, BRANCHES);
        endBothBranchesAtOnce();

        OtherNode.holdLock(lab.node.engine, caller, () -> assertThat(counted()).isEqualTo(1));

        assertThat(shipments).hasValue(0);
        assertThat(counted()).isZero();
        assertThatTheOrderEnds(0);
    }

    /** Both would write the caller's join, and the loser would repeat its step. */
    @Test
    void theCheckWaitsForAJobOfTheCaller() {
        lab.node.deployProcess(
                Models.definitions("called", Models.chainOf(subProcess("", inner(WAIT) + LISTENER)) + DEADLINE));
        lab.node.deployProcess(Models.definitions(
                "caller",
                Models.chainOf(CALL, "<parallelGateway id=\"join\"/>", SHIP)
                        + Models.service("book", "barrier").replace("/>", " flowable:async='true'/>")
                        + Models.flow("start", "book")
                        + Models.flow("book", "join")));
        lab.startOrder("caller", "order" + ++orders);
        lab.complete("orders", "order" + orders, "DONE");
        barrier.close();
        CompletableFuture<Boolean> job = CompletableFuture.supplyAsync(jobs::runNext);
        Lab.eventually("the job to run", () -> barrier.arrivals() == 1);

        assertThat(counted()).isEqualTo(1);

        barrier.open();
        assertThat(job).succeedsWithin(Duration.ofMinutes(1));
        assertThat(counted()).isZero();
        assertThatTheOrderEnds(0);
        assertThat(barrier.arrivals()).isEqualTo(1);
    }

    @Test
    void aFailingNextStepLeavesItsInstanceReported_andHoldsUpNoOther() {
        String older = calledBy(startCaller(CALL, BRANCHES));
        endBothBranchesAtOnce();
        String failing = calledBy(lab.startOrder("caller", "order" + ++orders));
        endBothBranchesAtOnce();
        String key = "order" + orders;
        beforeShipment = order -> {
            if (order.equals(key)) {
                throw new IllegalStateException("secret");
            }
        };

        assertThat(counted()).isEqualTo(1);
        assertThat(counted()).isEqualTo(1);

        assertThat(repairsOf(older)).hasSize(1);
        assertThat(repairsOf(failing)).isEmpty();
        assertThat(log.all())
                .filteredOn(line -> line.startsWith("WARN Scope not ended"))
                .singleElement()
                .asString()
                .contains(failing, "IllegalStateException")
                .doesNotContain("secret");
        beforeShipment = order -> {};
        assertThat(counted()).isZero();
        assertThat(shipments).hasValue(2);
    }

    @Test
    void aCallerThatCompletesAsynchronouslyGetsOneJob() {
        startCaller(CALL.replace("/>", " flowable:completeAsync='true'/>"), BRANCHES);
        endBothBranchesAtOnce();

        assertThat(counted()).isZero();
        assertThat(counted()).isZero();

        assertThat(management.createJobQuery().count()).isEqualTo(1);
        assertThatTheOrderEnds(0);
    }

    private List<AuditEntry> repairsOf(String instance) {
        return lab.node.pubsub.inbox().audit(Long.MAX_VALUE, 100).stream()
                .filter(entry -> entry.action().equals("END_SCOPE") && instance.equals(entry.instance()))
                .toList();
    }

    private static String withGateways(String attribute, String process) {
        return process.replace("<parallelGateway ", "<parallelGateway flowable:" + attribute + "='true' ");
    }

    static Stream<Named<String>> joining() {
        return Stream.of(
                Named.of("join", JOINED),
                Named.of("join of three", JOINED + Models.flow("fork", "join")),
                Named.of("two joins", OUTER_JOIN),
                Named.of("asynchronous join", withGateways("async", JOINED)),
                Named.of("joins that are left asynchronously", withGateways("asyncLeave", OUTER_JOIN)),
                Named.of("join beside an event sub-process", JOINED + LISTENER),
                Named.of("join in a sub-process", Models.chainOf(subProcess("", JOINED)) + DEADLINE),
                Named.of("join in a parallel multi-instance", Models.chainOf(subProcess("", times(1, false) + JOINED))),
                Named.of(
                        "join in a sequential multi-instance",
                        Models.chainOf(subProcess("", times(1, true) + JOINED))));
    }

    @ParameterizedTest
    @MethodSource("joining")
    void aJoinWhoseBranchWasCancelledIsReported_andTheDocumentedRepairLetsTheCallerGoOn(String process) {
        String caller = startCaller(CALL, process);
        String called = calledBy(caller);
        jobs.runAll();
        lab.complete("orders", "order" + orders, "DONE");

        assertThat(counted()).isEqualTo(1);
        assertThat(warnings()).singleElement().asString().contains(called, "parallel join");
        assertThat(Objects.requireNonNull(lab.node.pubsub.instanceStatus().tokenCheck())
                        .instances())
                .containsExactly(new StrandedInstance(called, "called", "order" + orders));
        Timeline timeline = lab.node.pubsub.inbox().search(caller);
        assertThat(timeline.withoutToken()).containsExactly(called);
        assertThat(timeline.strandedAt()).isEqualTo(Map.of(called, "join"));
        String scope = StrandedRepair.find(lab.database).get(0);
        assertThatThrownBy(() -> StrandedRepair.repair(management, scope)).hasMessageContaining("has a token");

        StrandedRepair.repairJoins(lab.database, runtime);
        assertThatTheOrderEnds(1);
    }

    @Test
    void aTimerStrandsOneOfTwoParcels_andTheRepairLeavesTheOtherAlone() {
        String parcel = JOINED.replace(Models.eventOf("orderCompleted"), TIMER);
        startCaller(CALL, Models.chainOf(WAIT, subProcess("", times(2, false) + parcel)));
        lab.complete("orders", "order" + orders, "DONE");
        management.moveTimerToExecutableJob(
                management.createTimerJobQuery().list().get(0).getId());
        jobs.runAll();
        assertThat(counted()).isEqualTo(1);

        StrandedRepair.repairJoins(lab.database, runtime);
        jobs.runAll();

        assertThat(counted()).isZero();
        assertThat(shipments).hasValue(0);
        assertThat(completeATask()).isTrue();
        assertThatTheOrderEnds(2);
    }

    @Test
    void aMigratedJoinIsReportedOnlyOnceItsBranchIsCancelled() {
        String caller = startCaller(CALL, JOINED.replace(Models.eventOf("orderCompleted"), TIMER) + WAIT);
        migrate(calledBy(caller), JOINED.replace(Models.eventOf("orderCompleted"), TIMER) + WAIT);
        assertNothingIsReported(caller);

        management.moveTimerToExecutableJob(
                management.createTimerJobQuery().singleResult().getId());
        jobs.runAll();

        assertThat(counted()).isEqualTo(1);
        StrandedRepair.repairJoins(lab.database, runtime);
        assertThatTheOrderEnds(1);
    }

    @Test
    void aTokenThatHasPassedItsGatewayIsNotReportedWhileItsJobIsDeadLettered() {
        String caller = startCaller(CALL, withGateways("asyncLeave", JOINED));
        management.moveJobToDeadLetterJob(
                management.createJobQuery().singleResult().getId());

        assertNothingIsReported(caller);
    }

    @Test
    void aProcessThatUsesNoChannelIsCountedIfItsCallerUsesOne() {
        lab.node.deployProcess(Models.chain("called", "<receiveTask id=\"wait\"/>"));
        lab.node.deployProcess(Models.chain("caller", CALL, WAIT));
        String called = calledBy(lab.startOrder("caller", "order" + ++orders));
        lab.database.update("delete from ACT_RU_EXECUTION where PARENT_ID_ = '" + called + "'");

        assertThat(counted()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCheckEndsEachIterationThatAnEventSubProcessKeepsFromEnding(boolean sequential) {
        String parcel = inner(Models.userTask("pack")) + LISTENER;
        startCaller(CALL, Models.chainOf(WAIT, subProcess("", times(2, sequential) + parcel)));
        lab.complete("orders", "order" + orders, "DONE");

        while (completeATask()) {
            jobs.runAll();
            if (lab.node.engine.getTaskService().createTaskQuery().count() == 0) {
                assertThat(shipments).hasValue(0);
                assertThat(counted()).isZero();
            }
        }

        assertThatTheOrderEnds(0);
    }

    /** Flowable takes the boundary event for a token, and so keeps the event sub-process listening. */
    @Test
    void theCheckEndsASubProcessThatABoundaryEventAndAnEventSubProcessKeepFromEnding() {
        startCaller(CALL, Models.chainOf(subProcess("", inner(WAIT) + LISTENER)) + DEADLINE);
        lab.complete("orders", "order" + orders, "DONE");
        assertThat(shipments).hasValue(0);

        assertThat(counted()).isZero();
        assertThatTheOrderEnds(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScopeIsEndedOnlyOnceItsInstanceAndItsCallerAreActivated(boolean isCaller) {
        String caller = startCaller(CALL.replace("/>", " flowable:completeAsync='true'/>"), BRANCHES);
        String called = calledBy(caller);
        endBothBranchesAtOnce();

        runtime.suspendProcessInstanceById(isCaller ? caller : called);
        assertThat(counted()).isEqualTo(isCaller ? 1 : 0);
        assertThat(repairsOf(called)).isEmpty();
        runtime.activateProcessInstanceById(isCaller ? caller : called);

        assertThat(counted()).isZero();
        assertThatTheOrderEnds(0);
    }

    @Test
    void aProcessThatUsesNoChannelIsNotCounted() {
        startWithoutToken("<receiveTask id=\"wait\"/>");

        assertThat(StrandedRepair.find(lab.database)).hasSize(1);
        assertThat(counted()).isZero();
    }

    @Test
    void theQuerySkipsAProcessOnlyTogetherWithItsCaller() {
        String called = calledBy(startCaller(CALL, Models.chainOf("<receiveTask id=\"wait\"/>")));
        String alone = lab.startOrder("called", "alone");
        lab.database.update("delete from ACT_RU_EXECUTION where ACT_ID_ = 'wait'");

        List<StrandedScope> scopes = scopesExcept(List.of());

        assertThat(scopes).extracting(StrandedScope::instance).containsExactlyInAnyOrder(called, alone);
        assertThat(scopesExcept(List.of(scopes.get(0).group()))).containsExactly(scopes.get(1));
        assertThat(scopesExcept(List.of(scopes.get(1).group()))).containsExactly(scopes.get(0));
    }

    private List<StrandedScope> scopesExcept(List<String> groups) {
        List<String> none = List.of();
        return management.executeCommand(command ->
                InboxSession.of(command).progress().strandedScopes(null, groups, none, none, none, false, 10));
    }

    @Test
    void theRepairRefusesAnInstanceThatHasAToken() {
        String caller = startCaller(CALL, Models.chainOf(subProcess("", inner(WAIT))) + LISTENER);

        for (String execution : lab.database.strings("select ID_ from ACT_RU_EXECUTION where IS_SCOPE_")) {
            assertThatThrownBy(() -> StrandedRepair.repair(management, execution))
                    .hasMessageContaining("has a token");
        }
        assertThat(shipments).hasValue(0);
        assertThat(management
                        .createTimerJobQuery()
                        .processInstanceId(calledBy(caller))
                        .count())
                .as("the listener")
                .isEqualTo(1);
    }

    @Test
    void aBoundaryEventThatHasOccurredIsAToken() {
        String late = "<boundaryEvent id='late' attachedToRef='check' flowable:asyncLeave='true'>" + TIMER
                + "</boundaryEvent>" + Models.flow("late", "wait");
        startCaller(CALL, Models.chainOf(subProcess("", inner(Models.userTask("check"), WAIT) + late)));
        management.moveTimerToExecutableJob(
                management.createTimerJobQuery().singleResult().getId());
        jobs.runNext();
        String scope =
                runtime.createExecutionQuery().activityId("sub").singleResult().getId();

        assertThat(counted()).isZero();
        assertThatThrownBy(() -> StrandedRepair.repair(management, scope)).hasMessageContaining("has a token");
    }

    static Stream<Named<String>> healthy() {
        String task = Models.userTask("check");
        String async = "flowable:async='true'";
        String undo =
                """
                <boundaryEvent id='onUndo' attachedToRef='check'><compensateEventDefinition/></boundaryEvent>
                <userTask id='undo' isForCompensation='true'/>
                <association id='link' associationDirection='One' sourceRef='onUndo' targetRef='undo'/>
                """;
        String compensate =
                "<intermediateThrowEvent id=\"compensate\"><compensateEventDefinition/></intermediateThrowEvent>";
        return Stream.of(
                Named.of(
                        "asynchronous start and end",
                        Models.chainOf(task).replace("Event id", "Event " + async + " id")),
                Named.of(
                        "asynchronous sub-process",
                        Models.chainOf(subProcess(async + " flowable:asyncLeave='true'", inner(task)))),
                Named.of(
                        "boundary events",
                        Models.chainOf(subProcess(async, inner(task)))
                                + DEADLINE
                                + DEADLINE.replace("'deadline'", "'reminder' cancelActivity='false'")),
                Named.of("parallel multi-instance", Models.chainOf(subProcess(async, times(2, false) + inner(task)))),
                Named.of("sequential multi-instance", Models.chainOf(subProcess(async, times(2, true) + inner(task)))),
                Named.of(
                        "multi-instance task",
                        Models.chainOf(
                                subProcess("", inner("<userTask id=\"check\">" + times(2, false) + "</userTask>")))),
                Named.of("event sub-process", Models.chainOf(task) + LISTENER),
                Named.of(
                        "interrupting event sub-process",
                        Models.chainOf(subProcess("", inner(task) + LISTENER.replace("'false'", "'true'")))),
                Named.of(
                        "compensation",
                        Models.chainOf(
                                subProcess("", inner(task) + undo),
                                Models.userTask("regret"),
                                compensate,
                                Models.userTask("wrapUp"))));
    }

    @ParameterizedTest
    @MethodSource({"healthy", "joining"})
    void aHealthyInstanceIsNotReportedAfterAnyOfItsTransactions(String process) {
        // The caller's wait makes the process one that is monitored.
        lab.node.deployProcess(Models.definitions("called", process));
        lab.node.deployProcess(
                Models.chain("caller", CALL.replace("/>", " flowable:completeAsync='true'/>"), SHIP, WAIT));
        String caller = lab.startOrder("caller", "order" + ++orders);
        management
                .createTimerJobQuery()
                .elementId("remind")
                .list()
                .forEach(timer -> management.moveTimerToExecutableJob(timer.getId()));

        do {
            assertNothingIsReported(caller);
        } while (jobs.runNext() || completeATask());

        assertThat(shipments).hasValue(1);
    }

    @Test
    void anEndedProcessIsNotReportedWhileItsCallersJobIsSuspendedOrHasFailed() {
        String caller = startCaller(CALL.replace("/>", " flowable:completeAsync='true'/>"), Models.chainOf(WAIT));
        lab.complete("orders", "order" + orders, "DONE");

        runtime.suspendProcessInstanceById(caller);
        assertNothingIsReported(caller);
        runtime.activateProcessInstanceById(caller);
        management.moveJobToDeadLetterJob(
                management.createJobQuery().singleResult().getId());
        assertNothingIsReported(caller);
    }

    @Test
    void aMigratedInstanceIsNotReported() {
        String process = Models.chainOf(subProcess("", inner(WAIT))) + DEADLINE + LISTENER;
        String caller = startCaller(CALL, process);

        migrate(calledBy(caller), process);

        assertNothingIsReported(caller);
    }

    private void migrate(String called, String process) {
        lab.node.deployProcess(Models.definitions("called", process));
        String next = lab.node
                .engine
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey("called")
                .latestVersion()
                .singleResult()
                .getId();

        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(next)
                .migrate(called);
    }

    @Test
    void anAdHocSubProcessWithoutAChosenActivityIsNotReported() {
        String adHoc = "<adHocSubProcess id=\"sub\"><userTask id='check'/></adHocSubProcess>";

        assertNothingIsReported(startCaller(CALL, Models.chainOf(adHoc, WAIT)));
    }

    private String startCaller(String call, String calledProcess) {
        lab.node.deployProcess(Models.definitions("called", calledProcess));
        lab.node.deployProcess(Models.chain("caller", call, SHIP));
        return lab.startOrder("caller", "order" + ++orders);
    }

    private String calledBy(String caller) {
        return runtime.createProcessInstanceQuery()
                .superProcessInstanceId(caller)
                .singleResult()
                .getId();
    }

    private void endBothBranchesAtOnce() {
        endBothBranchesAtOnce(() -> {
            String message = lab.publish("orders", Models.completion("order" + orders, 1));
            return () -> lab.inbox.messageInState(message, "DONE");
        });
    }

    /**
     * Ends one branch in its job, and the other meanwhile.
     *
     * @param trigger begins to trigger the wait, and returns the code that awaits the commit
     */
    private void endBothBranchesAtOnce(Supplier<Runnable> trigger) {
        barrier.close();
        CompletableFuture<Boolean> job = CompletableFuture.supplyAsync(jobs::runNext);
        Runnable awaitCommit = trigger.get();
        Lab.eventually("both branches to end", () -> barrier.arrivals() == 2);
        barrier.open();
        assertThat(job).succeedsWithin(Duration.ofMinutes(1));
        awaitCommit.run();
    }

    String startWithoutToken(String wait) {
        lab.node.deployProcess(Models.chain("alone", wait));
        String instance = lab.startOrder("alone", "order" + ++orders);
        lab.database.update("delete from ACT_RU_EVENT_SUBSCR");
        lab.database.update("delete from ACT_RU_EXECUTION where PARENT_ID_ is not null");
        return instance;
    }

    private boolean completeATask() {
        TaskService tasks = lab.node.engine.getTaskService();
        var first = tasks.createTaskQuery().orderByTaskDefinitionKey().asc().listPage(0, 1);
        first.forEach(task -> tasks.complete(task.getId()));
        return !first.isEmpty();
    }

    private void assertThatTheOrderEnds(int expectedBookings) {
        jobs.runAll();
        assertThat(runtime.createProcessInstanceQuery().count()).isZero();
        assertThat(shipments).hasValue(1);
        assertThat(bookings).hasValue(expectedBookings);
        assertThat(counted()).isZero();
    }

    private void assertNothingIsReported(String caller) {
        assertThat(counted()).isZero();
        assertThat(warnings()).isEmpty();
        assertThat(lab.node.pubsub.inbox().search(caller).withoutToken()).isEmpty();
        assertThat(StrandedRepair.find(lab.database)).as("the manual's query").isEmpty();
    }

    long counted() {
        return RuntimeInternals.countStranded(lab.node.pubsub);
    }

    List<String> warnings() {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN Instances without a token"))
                .toList();
    }
}
