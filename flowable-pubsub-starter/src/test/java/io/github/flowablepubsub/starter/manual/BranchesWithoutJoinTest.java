package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.ThrowEvent;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Follows "Branches without a join" of {@code docs/modelling.md}, with Flowable's job executor. A booking's job and a
 * cancellation end the last two branches of a called process, and neither commits before both have run.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BranchesWithoutJoinTest {

    private final Billing billing = new Billing(new CopyOnWriteArrayList<>(), new AtomicInteger());

    /** With this sweep interval, no periodic check ends a stranded instance before a test has looked. */
    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(),
            Map.of("billing", billing),
            settings -> settings.setSweepInterval(Duration.ofSeconds(5)));

    /** A fake billing system that makes the transactions of its two callers overlap. */
    public record Billing(List<Long> booked, AtomicInteger finishedBranches) {
        public void book(String reference, long amount) {
            booked.add(amount);
            awaitOtherBranch();
        }

        /** Blocks the current command after its last operation, before it writes. */
        public void awaitOtherBranch() {
            var agenda = CommandContextUtil.getAgenda();
            agenda.planOperation(() -> {
                if (agenda.isEmpty()) {
                    finishedBranches.incrementAndGet();
                    Lab.eventually("both branches to finish", () -> finishedBranches.get() >= 2);
                } else {
                    awaitOtherBranch();
                }
            });
        }
    }

    @BeforeAll
    void deploy() {
        lab.server.createTopic("payments");
        lab.server.createSubscription("payments-sub", "payments");
        lab.node.deployEvents(Recipes.eventsAndChannels("non-interrupting-event"));
        lab.node.deployProcess(Models.chain(
                "caller",
                "<callActivity id=\"call\" calledElement=\"payments\" flowable:inheritVariables=\"true\"/>",
                Models.userTask("afterwards")));
    }

    @BeforeEach
    void reset() {
        billing.booked().clear();
        billing.finishedBranches().set(0);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void theRecipeForANonInterruptingEventEnds() {
        assertThat(callerContinuesAfter(nonInterrupting())).isTrue();
        assertThat(billing.booked()).containsExactly(30L);
    }

    @Test
    void withSynchronousThrowingEventsTheRecipeEndsOnlyAtThePeriodicCheck() {
        String model = withSynchronousThrowingEvents();

        assertThat(callerContinuesAfter(model)).isFalse();
        long continued = lab.inbox.count("select count(*) from ACT_RU_TASK");

        assertThat(RuntimeInternals.countStranded(lab.node.pubsub)).isZero();
        assertThat(lab.inbox.count("select count(*) from ACT_RU_TASK")).isEqualTo(continued + 1);
        assertThat(billing.booked()).containsExactly(30L);
    }

    @Test
    void asynchronousEndEventsCanReplaceTheThrowingEvents() {
        String model = Recipes.changed(withSynchronousThrowingEvents(), "<endEvent", "$0 flowable:async='true'");

        assertThat(callerContinuesAfter(model)).isTrue();
        assertThat(billing.booked()).containsExactly(30L);
    }

    /** The races above cover only two of the three branches. */
    @Test
    void eachBranchOfTheRecipeEndsInAnExclusiveJob() {
        lab.node.deployProcess(WaitingRecipe.NON_INTERRUPTING.file());
        var repository = lab.node.engine.getRepositoryService();
        String definition = repository
                .createProcessDefinitionQuery()
                .processDefinitionKey("payments")
                .latestVersion()
                .singleResult()
                .getId();

        assertThat(repository.getBpmnModel(definition).getMainProcess().findFlowElementsOfType(EndEvent.class))
                .flatMap(EndEvent::getIncomingFlows)
                .map(SequenceFlow::getSourceFlowElement)
                .hasSize(3)
                .allMatch(last -> last instanceof ThrowEvent event && event.isAsynchronous() && event.isExclusive());
    }

    @Test
    void aForkWithAnAsynchronousEndEventEnds() {
        assertThat(callerContinuesAfter(
                        Recipes.with(forkTo("end"), Manual.block("docs/modelling.md", "xml: async-end"))))
                .isTrue();
        assertThat(billing.booked()).containsExactly(30L);
    }

    @Test
    void aForkWithAJoinEnds() {
        String join = "<parallelGateway id='join'/>";

        assertThat(callerContinuesAfter(
                        Recipes.with(forkTo("join"), join + flow("join", "end") + "<endEvent id='end'/>")))
                .isTrue();
        assertThat(billing.booked()).containsExactly(30L);
    }

    private static String nonInterrupting() {
        return Recipes.with(
                Recipes.changed(
                        WaitingRecipe.NON_INTERRUPTING.file(), "targetRef=\"endCancellation\"", "targetRef='meet'"),
                flow("meet", "endCancellation"));
    }

    private static String withSynchronousThrowingEvents() {
        return Recipes.changed(nonInterrupting(), "(<intermediateThrowEvent.*) flowable:async=\"true\"", "$1");
    }

    private static String forkTo(String last) {
        String elements =
                """
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="fork"/>
                <parallelGateway id="fork"/>

                <sequenceFlow sourceRef="fork" targetRef="payment"/>
                <receiveTask id="payment"><extensionElements>
                  <flowable:eventType>paymentReceived</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  <flowable:eventOutParameter source="amount" target="amount"/>
                </extensionElements></receiveTask>
                <sequenceFlow sourceRef="payment" targetRef="book"/>
                <serviceTask id="book" flowable:async="true" flowable:expression="${billing.book(orderId, amount)}"/>
                <sequenceFlow sourceRef="book" targetRef="%1$s"/>

                <sequenceFlow sourceRef="fork" targetRef="cancellation"/>
                <receiveTask id="cancellation"><extensionElements>
                  <flowable:eventType>orderCancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></receiveTask>
                <sequenceFlow sourceRef="cancellation" targetRef="meet"/>
                <sequenceFlow sourceRef="meet" targetRef="%1$s"/>"""
                        .formatted(last);
        return Models.definitions("payments", elements);
    }

    /** Pays and cancels an order. The model must lead the cancellation through {@code meet}, which is added here. */
    private boolean callerContinuesAfter(String model) {
        lab.node.deployProcess(
                Recipes.with(model, "<serviceTask id='meet' flowable:expression='${billing.awaitOtherBranch()}'/>"));
        String orderId = UUID.randomUUID().toString();
        String caller = lab.startProcess("caller", Map.of("orderId", orderId));

        deliver("paymentReceived", orderId);
        Lab.eventually("the booking to finish", () -> billing.finishedBranches().get() == 1);
        deliver("orderCancelled", orderId);

        String jobs = "select (select count(*) from ACT_RU_JOB) + (select count(*) from ACT_RU_TIMER_JOB)";
        Lab.eventually("all jobs to end", () -> lab.inbox.count(jobs) == 0);
        return lab.tasks(caller) == 1;
    }

    private void deliver(String event, String orderId) {
        String body = "{\"orderId\": \"%1$s\", \"reference\": \"%1$s\", \"amount\": 30}".formatted(orderId);
        lab.inbox.messageInState(
                lab.publish("payments", ByteString.copyFromUtf8(body), Map.of("eventType", event)), "DONE");
    }
}
