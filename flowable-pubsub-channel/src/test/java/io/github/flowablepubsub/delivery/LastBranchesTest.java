package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.CommitBarrier;
import io.github.flowablepubsub.lab.Instances;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two messages end the last two branches of a scope at once, on two nodes. The scope must end, exactly once. */
@Tag("extended")
@Tag("one-per-instance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LastBranchesTest {
    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    private static final String OPERATOR = "operator";

    private final CommitBarrier barrier = new CommitBarrier();
    private final Attempts attempts = new Attempts();
    private final TokenQueryBarrier tokenQuery = new TokenQueryBarrier();
    private Lab lab;
    private Node second;

    @BeforeAll
    void start() {
        Map<Object, Object> beans = Map.of(
                "barrier",
                barrier,
                "triggerB",
                (JavaDelegate) other -> runtime().trigger(tokenAt("b").getId()),
                "toInstance",
                lookup(Delivery::toInstance),
                "withoutInstance",
                lookup((instance, action) -> Delivery.withoutInstance(action)));
        lab = Lab.start(
                TestDatabase.POSTGRES.create(), beans, settings -> settings.setTracing(attempts), attempts::watch);
        lab.node.deployEvents(
                Map.of("a.event", Models.event("a"), "b.event", Models.event("b"), "c.event", Models.event("c")));
        lab.channel("event", "{}", BY_TYPE)
                .channel("broadcast", "{\"cardinality\": \"all\"}", BY_TYPE)
                .channel(OPERATOR, "{\"parking\": {\"onArrival\": true}}", BY_TYPE)
                .lookupChannel("toInstance", BY_TYPE)
                .lookupChannel("withoutInstance", BY_TYPE);
        String invoice = Models.userTask("invoice");
        lab.node.deployProcess(Models.definitions("called", branches()));
        lab.node.deployProcess(Models.chain(
                "caller",
                "<callActivity id=\"call\" calledElement='called' flowable:inheritVariables='true'/>",
                invoice));
        String subProcess = "<subProcess id=\"sub\">" + branches() + "</subProcess>";
        lab.node.deployProcess(Models.chain("embedded", subProcess, invoice));
        String timer =
                "<boundaryEvent id='timer' attachedToRef='sub'><timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition></boundaryEvent>";
        lab.node.deployProcess(Models.definitions("withTimer", Models.chainOf(subProcess, invoice) + timer));
        lab.node.deployProcess(Models.chain("other", Models.catchEvent("c", "c"), Models.service("step", "triggerB")));
        second = lab.anotherNode();
        tokenQuery.watch(lab.node);
        tokenQuery.watch(second);
    }

    private static String branches() {
        return "<startEvent id='begin'/><parallelGateway id='fork'/>" + Bpmn.path("begin", "fork") + branch("a")
                + branch("b");
    }

    /** Each branch has a key of its own, so that the two messages share no lane. */
    private static String branch(String event) {
        return Bpmn.receive(event, event).replace("${auftragId}", event)
                + Models.service(event + "Step", "barrier")
                + Bpmn.path("fork", event, event + "Step");
    }

    private static ReceiverLookup lookup(BiFunction<String, Runnable, Delivery> delivery) {
        return message -> {
            Execution token = tokenAt(message.eventKey());
            return Optional.of(
                    delivery.apply(token.getProcessInstanceId(), () -> runtime().trigger(token.getId())));
        };
    }

    private static Execution tokenAt(String activity) {
        return runtime().createExecutionQuery().activityId(activity).singleResult();
    }

    private static RuntimeService runtime() {
        return CommandContextUtil.getProcessEngineConfiguration().getRuntimeService();
    }

    @AfterEach
    void deleteInstances() {
        barrier.open();
        tokenQuery.open();
        Instances.deleteAll(lab.node.engine);
    }

    @AfterAll
    void stop() {
        second.close();
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({
        "event, event, 2",
        "broadcast, event, 2",
        OPERATOR + ", event, 2",
        "toInstance, event, 2",
        "toInstance, toInstance, 2",
        "withoutInstance, event, 2",
        // These second messages lock the order only after their step, which is then rolled back.
        "withoutInstance, withoutInstance, 3",
        "broadcast, withoutInstance, 3",
        "toInstance, withoutInstance, 3"
    })
    void theOrderGoesOn(String firstChannel, String secondChannel, int steps) {
        assertGoesOn(firstChannel, () -> lab.publishNew(secondChannel, Bpmn.body("b", "b", "")), steps);
    }

    @Test
    void theOrderGoesOnIfAMessageToAnotherInstanceEndsItsBranch() {
        Supplier<String> throughAnotherInstance = () -> {
            lab.startOrder("other", "other");
            return lab.publishNew("event", Bpmn.body("c", "other", ""));
        };
        assertGoesOn("event", throughAnotherInstance, 3);
    }

    @Test
    void anOperatorsDeliveryToAnotherInstanceIsRepeatedIfTheLastBranchHasEndedMeanwhile() {
        String instance = lab.startOrder("caller", "4711");
        lab.startOrder("other", "other");
        barrier.close();
        String a = lab.publishNew("event", Bpmn.body("a", "a", ""));
        Lab.eventually("the first branch to end", () -> barrier.arrivals() == 1);
        tokenQuery.close();
        String c = lab.publishNew(OPERATOR, Bpmn.body("c", "other", instance));
        var operator = CompletableFuture.supplyAsync(() -> deliverOnSecondNode(c, "c"));
        Lab.eventually("the second branch to end", () -> barrier.arrivals() == 2 || tokenQuery.isReached());

        barrier.open();
        lab.inbox.messageInState(a, "DONE");
        tokenQuery.open();

        assertThat(operator).succeedsWithin(Duration.ofMinutes(1)).isInstanceOf(RepairResult.Done.class);
        assertThat(barrier.calls()).isEqualTo(3);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aWaitingEventSubProcessIsNoToken() {
        assertGoesOnWith("<subProcess id='onC' triggeredByEvent='true'><startEvent id='c'>"
                + Models.eventOf("c").replace("${auftragId}", "c") + "</startEvent></subProcess>");
    }

    /** The branch ends in a new execution, and leaves a new event scope behind for its compensation. */
    @ParameterizedTest
    @ValueSource(strings = {"aStep", "bStep"})
    void aCompletedSubProcessThatCanBeCompensatedIsNoToken(String after) {
        assertGoesOnWith(
                """
                <subProcess id="booking">
                  <startEvent id="beginBooking"/>
                  <sequenceFlow sourceRef="beginBooking" targetRef="book"/>
                  <serviceTask id="book" flowable:expression="${true}"/>
                  <sequenceFlow sourceRef="book" targetRef="booked"/>
                  <endEvent id="booked"/>
                  <boundaryEvent id="undo" attachedToRef="book"><compensateEventDefinition/></boundaryEvent>
                  <serviceTask id="refund" isForCompensation="true" flowable:expression="${true}"/>
                  <association id="undoing" sourceRef="undo" targetRef="refund" associationDirection="One"/>
                </subProcess>
                <endEvent id="done"/>
                """
                        + Bpmn.path(after, "booking", "done"));
    }

    private void assertGoesOnWith(String moreElements) {
        lab.node.deployProcess(Models.definitions("extended", branches() + moreElements));
        lab.node.deployProcess(Models.chain(
                "extendedCaller",
                "<callActivity id=\"call\" calledElement='extended' flowable:inheritVariables='true'/>",
                Models.userTask("invoice")));

        assertGoesOn("extendedCaller", "event", () -> lab.publishNew("withoutInstance", Bpmn.body("b", "b", "")), 3);
    }

    @Test
    void anUnlockedMessageIsDeliveredIfTheOnlyTokenLeftIsNew() {
        String elements = "<startEvent id='begin'/><parallelGateway id='fork'/><endEvent id='end'/>"
                + Bpmn.receive("b", "b")
                + Models.userTask("pack")
                + Bpmn.path("begin", "b", "fork", "end")
                + Bpmn.path("fork", "pack");
        lab.node.deployProcess(Models.definitions("forking", elements));
        String instance = lab.startOrder("forking", "4711");

        lab.inbox.messageInState(lab.publishNew("withoutInstance", Bpmn.body("b", "b", "")), "DONE");

        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** Flowable moves the event's token to the scope, which the database does not show yet. */
    @Test
    void anUnlockedMessageIsDeliveredIfTheOnlyTokenLeftIsThatOfItsBoundaryEvent() {
        String elements =
                "<startEvent id='begin'/><userTask id='work'/><parallelGateway id='fork'/><endEvent id='end'/>"
                        + Bpmn.boundary("b", "work", true, "b")
                        + Models.userTask("refund")
                        + Bpmn.path("begin", "work")
                        + Bpmn.path("b", "fork", "refund")
                        + Bpmn.path("fork", "end");
        lab.node.deployProcess(Models.definitions("interrupted", elements));
        String instance = lab.startOrder("interrupted", "4711");

        lab.inbox.messageInState(lab.publishNew("withoutInstance", Bpmn.body("b", "b", "")), "DONE");

        assertThat(lab.node.engine.getRuntimeService().getActiveActivityIds(instance))
                .containsExactly("refund");
    }

    @Test
    void anUnlockedMessageIsNotRepeatedIfTheOtherBranchOnlyMovesOn() {
        String next = "<subProcess id='next'>" + Models.chainOf(Models.userTask("pack")) + "</subProcess>";
        lab.node.deployProcess(Models.definitions("movingOn", branches() + next + Bpmn.path("aStep", "next")));

        assertGoesOn("movingOn", "event", () -> lab.publishNew("withoutInstance", Bpmn.body("b", "b", "")), 2);
    }

    /** The application's transaction has loaded the scope, and would fail if the delivery had updated it. */
    @ParameterizedTest
    @ValueSource(strings = {"event", "toInstance", "withoutInstance"})
    void aMessageDuringAStepOfTheApplicationDoesNotFailThatStep(String channel) {
        String instance = lab.startOrder("embedded", "4711");

        lab.node.engine.getManagementService().executeCommand(command -> {
            ExecutionEntity token = (ExecutionEntity) tokenAt("b");
            assertThat(token.getParent().getActivityId()).isEqualTo("sub");
            lab.inbox.messageInState(lab.publishNew(channel, Bpmn.body("a", "a", "")), "DONE");
            runtime().trigger(token.getId());
            return null;
        });

        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    private void assertGoesOn(String firstChannel, Supplier<String> secondMessage, int steps) {
        for (String process : List.of("caller", "embedded", "withTimer")) {
            assertGoesOn(process, firstChannel, secondMessage, steps);
        }
    }

    private void assertGoesOn(String process, String firstChannel, Supplier<String> secondMessage, int steps) {
        String instance = lab.startOrder(process, "4711");
        barrier.close();
        // With an earlier message's body, an operator's delivery would be refused as a copy.
        String a = lab.publishNew(firstChannel, Bpmn.body("a", "a", instance));
        var operator = CompletableFuture.runAsync(
                firstChannel.equals(OPERATOR)
                        ? () -> assertThat(deliverOnSecondNode(a, "a")).isInstanceOf(RepairResult.Done.class)
                        : () -> {});
        Lab.eventually("the first branch to end", () -> barrier.arrivals() == 1);
        tokenQuery.close();
        String b = secondMessage.get();
        Lab.eventually(
                "the second to end, to be postponed, or to ask for a token",
                () -> barrier.arrivals() == 2 || attempts.steppedAside.count(b) >= 3 || tokenQuery.isReached());

        barrier.open();

        assertThat(operator).succeedsWithin(Duration.ofMinutes(1));
        lab.inbox.messageInState(a, "DONE");
        tokenQuery.open();
        lab.inbox.messageInState(b, "DONE");
        assertThat(lab.tasks(instance)).as(process).isEqualTo(1);
        assertThat(barrier.calls()).as(process).isEqualTo(steps);
    }

    private RepairResult deliverOnSecondNode(String message, String activity) {
        long row = lab.inbox.messageInState(message, "PARKED").id();
        PubSubInboxService inbox = second.pubsub.inbox();
        String token = lab.database
                .strings("select ID_ from ACT_RU_EXECUTION where ACT_ID_ = '" + activity + "'")
                .get(0);
        return inbox.deliver(inbox.get(row).orElseThrow().seen(), token, "erika");
    }
}
