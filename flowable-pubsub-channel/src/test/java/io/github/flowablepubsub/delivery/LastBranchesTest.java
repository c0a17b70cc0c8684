package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.CommitBarrier;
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
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two messages end the last two branches of a scope at once, on two nodes. The scope must end, exactly once. */
@Tag("extended")
@Tag("one-per-instance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LastBranchesTest {
    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    private static final String OPERATOR = "operator";

    private final CommitBarrier barrier = new CommitBarrier();
    private final Attempts attempts = new Attempts();
    private Lab lab;
    private Node second;
    private boolean hasLookups;

    @BeforeAll
    void start() {
        Map<Object, Object> beans = Map.of(
                "barrier", barrier,
                "toInstance", lookup(Delivery::toInstance),
                "withoutInstance", lookup((instance, action) -> Delivery.withoutInstance(action)));
        lab = Lab.start(
                TestDatabase.POSTGRES.create(), beans, settings -> settings.setTracing(attempts), attempts::watch);
        lab.node.deployEvents(Map.of("a.event", Models.event("a"), "b.event", Models.event("b")));
        lab.channel("event", "{}", BY_TYPE)
                .channel("broadcast", "{\"cardinality\": \"all\"}", BY_TYPE)
                .channel(OPERATOR, "{\"parking\": {\"onArrival\": true}}", BY_TYPE);
        String branches = "<startEvent id='begin'/><parallelGateway id='fork'/>" + Bpmn.path("begin", "fork")
                + branch("a") + branch("b");
        String invoice = Models.userTask("invoice");
        lab.node.deployProcess(Models.definitions("called", branches));
        lab.node.deployProcess(Models.chain(
                "caller",
                "<callActivity id=\"call\" calledElement='called' flowable:inheritVariables='true'/>",
                invoice));
        lab.node.deployProcess(
                Models.chain("embedded", "<subProcess id=\"sub\">" + branches + "</subProcess>", invoice));
        second = lab.anotherNode();
    }

    /** Each branch has a key of its own, so that the two messages share no lane. */
    private static String branch(String event) {
        return Bpmn.receive(event, event).replace("${auftragId}", event)
                + Models.service(event + "Step", "barrier")
                + Bpmn.path("fork", event, event + "Step");
    }

    private static ReceiverLookup lookup(BiFunction<String, Runnable, Delivery> delivery) {
        return message -> {
            RuntimeService runtime =
                    CommandContextUtil.getProcessEngineConfiguration().getRuntimeService();
            Execution token = runtime.createExecutionQuery()
                    .activityId(message.eventKey())
                    .singleResult();
            return Optional.of(delivery.apply(token.getProcessInstanceId(), () -> runtime.trigger(token.getId())));
        };
    }

    @AfterAll
    void stop() {
        barrier.open();
        second.close();
        lab.close();
    }

    @ParameterizedTest
    @Order(1)
    @ValueSource(strings = {"event", "broadcast", OPERATOR})
    void theLockAloneLetsTheOrderGoOn(String channel) {
        assertGoesOn(channel, "event", 2);
    }

    @ParameterizedTest
    @Order(2)
    @CsvSource({
        "toInstance, event, 2",
        "toInstance, toInstance, 2",
        // Without a lock, the loser has run its step before it is rolled back.
        "withoutInstance, withoutInstance, 3",
        "withoutInstance, event, 3",
        "broadcast, withoutInstance, 3",
        "toInstance, withoutInstance, 3"
    })
    void theOrderGoesOnWithALookup(String firstChannel, String secondChannel, int steps) {
        if (!hasLookups) {
            lab.lookupChannel("toInstance", BY_TYPE).lookupChannel("withoutInstance", BY_TYPE);
            second.close();
            second = lab.anotherNode();
            hasLookups = true;
        }
        assertGoesOn(firstChannel, secondChannel, steps);
    }

    private void assertGoesOn(String firstChannel, String secondChannel, int steps) {
        for (String process : List.of("caller", "embedded")) {
            String instance = lab.startOrder(process, "4711");
            barrier.close();
            String a = lab.publish(firstChannel, Bpmn.body("a", "a", ""));
            var operator =
                    CompletableFuture.runAsync(firstChannel.equals(OPERATOR) ? () -> deliverOnSecondNode(a) : () -> {});
            Lab.eventually("the first branch to end", () -> barrier.arrivals() == 1);
            String b = lab.publish(secondChannel, Bpmn.body("b", "b", ""));
            Lab.eventually(
                    "the second to end, or to be postponed",
                    () -> barrier.arrivals() == 2 || attempts.steppedAside.count(b) >= 3);

            barrier.open();

            assertThat(operator).succeedsWithin(Duration.ofMinutes(1));
            lab.inbox.messageInState(a, "DONE");
            lab.inbox.messageInState(b, "DONE");
            assertThat(lab.tasks(instance)).as(process).isEqualTo(1);
            assertThat(barrier.arrivals()).as(process).isEqualTo(steps);
        }
    }

    private void deliverOnSecondNode(String message) {
        long row = lab.inbox.messageInState(message, "PARKED").id();
        PubSubInboxService inbox = second.pubsub.inbox();
        String token = lab.database
                .strings("select ID_ from ACT_RU_EXECUTION where ACT_ID_ = 'a'")
                .get(0);
        assertThat(inbox.deliver(inbox.get(row).orElseThrow().seen(), token, "erika"))
                .isInstanceOf(RepairResult.Done.class);
    }
}
