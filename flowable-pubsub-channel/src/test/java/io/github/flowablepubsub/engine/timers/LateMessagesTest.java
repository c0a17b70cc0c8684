package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.engine.timers.Deadlines.boundary;
import static io.github.flowablepubsub.engine.timers.Deadlines.receive;
import static io.github.flowablepubsub.engine.timers.Deadlines.withDeadline;
import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Publishes payments after their deadlines, while the timers have not fired yet. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LateMessagesTest {

    private static final String PAID = Models.userTask("paid");

    private final AtomicInteger racesToLose = new AtomicInteger();
    private Lab lab;
    private Deadlines orders;

    @BeforeAll
    void start() {
        ReceiverLookup lookup = message -> {
            RuntimeService runtime = lab.node.engine.getRuntimeService();
            return Optional.ofNullable(runtime.createExecutionQuery()
                            .processVariableValueEquals(
                                    "auftragId", message.fields().get("auftragId"))
                            .activityId("awaitTransfer")
                            .singleResult())
                    .map(wait -> Delivery.toInstance(wait.getProcessInstanceId(), () -> runtime.trigger(wait.getId())));
        };
        JavaDelegate losesRaces = execution -> {
            if (racesToLose.getAndDecrement() > 0) {
                throw new FlowableOptimisticLockingException("Another branch has changed the instance");
            }
        };
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("lookup", lookup, "losesRaces", losesRaces),
                settings -> settings,
                Deadlines::pollOften);
        orders = new Deadlines(lab);
        orders.deploy("payment", "{}");
        lab.node.deployProcess(Models.chain("child", receive("payment"), Models.userTask("inChild")));
        lab.node.deployProcess(Models.definitions("caller", withDeadline(call("wait", "child"), PAID)));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private static String call(String id, String process) {
        return "<callActivity id=\"%s\" calledElement=\"%s\" flowable:inheritVariables=\"true\"/>"
                .formatted(id, process);
    }

    @Test
    void aLatePaymentYieldsToTheTimersOfItsCallersAndOfALookUp() {
        orders.deployLookup("transfer", "{}");
        lab.node.deployProcess(Models.chain("aboveCaller", call("call", "caller")));
        String called = lab.startOrder("caller", "called");
        lab.startOrder("aboveCaller", "calledTwice");
        String between = lab.database
                .strings("select ID_ from ACT_RU_EXECUTION where PARENT_ID_ is null and SUPER_EXEC_ is not null"
                        + " and PROC_DEF_ID_ like 'caller:%'")
                .get(0);
        String lookedUp = lab.startOrder("transfer", "lookedUp");
        String timely = lab.startOrder("transfer", "lookedUpInTime");
        passAtBusyExecutor(called, between, lookedUp);

        orders.awaitYielding(orders.payLate("payment", "called"));
        orders.awaitYielding(orders.payLate("payment", "calledTwice"));
        orders.awaitYielding(orders.payLate("transfer", "lookedUp"));
        orders.pay("transfer", "lookedUpInTime");

        assertThat(orders.outcome(timely)).containsExactly("paid");
        for (String instance : List.of(called, between, lookedUp)) {
            free(instance);
            assertThat(orders.outcome(instance)).containsExactly("cancelled");
        }
    }

    /** Flowable's own retry would give the timer a new due date, before which the payment was published. */
    @Test
    void aTimerThatLosesARaceKeepsItsTurn_unlessItKeepsLosing() {
        String step = Models.service("step", "losesRaces")
                + Models.flow("deadline", "step")
                + Models.flow("step", "cancelled");
        lab.node.deployProcess(Models.definitions(
                "racing", withDeadline(receive("payment"), PAID).replace(Models.flow("deadline", "cancelled"), step)));

        assertThat(outcomeAfterLosing(1)).containsExactly("cancelled");
        assertThat(outcomeAfterLosing(Integer.MAX_VALUE)).containsExactly("paid");
    }

    private List<String> outcomeAfterLosing(int races) {
        racesToLose.set(races);
        String instance = lab.startOrder("racing", "racing" + races);
        passAtBusyExecutor(instance);
        orders.awaitYielding(orders.payLate("payment", "racing" + races));
        free(instance);
        return orders.outcome(instance);
    }

    /** While it was outstanding, it would hold every later timer of its channel. */
    @Test
    void withAckAfterCorrelationALatePaymentIsNacked_andHoldsNoOtherOrdersTimer() {
        orders.deploy("direct", "{\"ack\": \"afterCorrelation\"}");
        String late = lab.startOrder("direct", "late");
        String timely = lab.startOrder("direct", "timely");
        String unpaid = lab.startOrder("direct", "unpaid");
        passAtBusyExecutor(late);

        orders.payLate("direct", "late");
        orders.pay("direct", "timely");
        assertThat(orders.outcome(timely)).containsExactly("paid");
        orders.pass(unpaid);

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        eventually("the nack", () -> direct().nacked() > 0);
        free(late);
        assertThat(orders.outcome(late)).containsExactly("cancelled");
        lab.server.deleteSubscription("direct-sub");
    }

    private ConsumerStatus direct() {
        return lab.node.pubsub.consumers().stream()
                .filter(consumer -> consumer.channel().key().equals("direct"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void noPaymentYieldsToAReminderOrToAnotherBranchsTimer() {
        lab.node.deployProcess(
                Models.definitions("reminder", Models.chainOf(receive("payment"), PAID) + boundary("wait", false)));
        lab.node.deployProcess(Models.definitions(
                "branch",
                Models.chainOf("<parallelGateway id=\"fork\"/>", receive("payment"), PAID)
                        + "<boundaryEvent id=\"own\" attachedToRef=\"wait\">" + Deadlines.TIMER + "</boundaryEvent>"
                        + Models.userTask("review")
                        + Models.flow("fork", "review")
                        + boundary("review", true)));

        for (String model : List.of("reminder", "branch")) {
            String instance = lab.startOrder(model, model);
            passAtBusyExecutor(instance);
            orders.payLate("payment", model);
            assertThat(orders.outcome(instance)).containsExactly("paid");
        }
    }

    @Test
    void aDeadLetteredOrSuspendedTimerStallsNoPayment() {
        String failed = lab.startOrder("payment", "failed");
        String suspended = lab.startOrder("caller", "suspended");
        passAtBusyExecutor(failed, suspended);
        String forFailed = orders.awaitYielding(orders.payLate("payment", "failed"));
        String forSuspended = orders.awaitYielding(orders.payLate("payment", "suspended"));

        ManagementService jobs = lab.node.engine.getManagementService();
        jobs.moveJobToDeadLetterJob(jobs.createTimerJobQuery()
                .processInstanceId(failed)
                .singleResult()
                .getId());
        lab.node.engine.getRuntimeService().suspendProcessInstanceById(suspended);

        lab.inbox.messageInState(forFailed, "DONE");
        lab.inbox.messageInState(forSuspended, "DONE");
    }

    @Test
    void aPaymentGivesUpOnATimerThatNoExecutorTakes() {
        String instance = lab.startOrder("payment", "forgotten");
        dueAtBusyExecutor(Instant.now().minus(Duration.ofHours(1)), instance);
        lab.database.update(
                "update ACT_RU_TIMER_JOB set CREATE_TIME_ = DUEDATE_ where PROCESS_INSTANCE_ID_ = '" + instance + "'");
        String payment = orders.awaitYielding(orders.pay("payment", "forgotten"));

        lab.inbox.age(payment, Duration.ofMinutes(31));

        assertThat(orders.outcome(instance)).containsExactly("paid");
    }

    @Test
    void aPaymentDoesNotYieldToATimerThatIsNotDueByTheEnginesClock() {
        Clock clock = lab.node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(Instant.now().minus(Duration.ofDays(30))));
        try {
            String instance = lab.startOrder("payment", "inThePast");
            orders.pay("payment", "inThePast");
            assertThat(orders.outcome(instance)).containsExactly("paid");
        } finally {
            clock.reset();
        }
    }

    @Test
    void aPaymentYieldsOnlyIfSomeNodeRunsAnExecutor() {
        AsyncExecutor executor = lab.node.engine.getProcessEngineConfiguration().getAsyncExecutor();
        executor.shutdown();
        try {
            String alone = lab.startOrder("payment", "alone");
            orders.pass(alone);
            orders.payLate("payment", "alone");
            assertThat(orders.outcome(alone)).containsExactly("paid");

            String elsewhere = lab.startOrder("payment", "elsewhere");
            passAtBusyExecutor(elsewhere);
            String sign = "select REV_ from ACT_GE_PROPERTY where NAME_ = 'pubsub.timers.process'";
            List<String> ofFirstNode = lab.database.strings(sign);
            var jobsOnly = Node.settings(lab.server.endpoint())
                    .setSubscriberEnabled(false)
                    .setRelayEnabled(false);
            String payment;
            try (Node other = Node.start(lab.database, jobsOnly)) {
                assertThat(other.pubsub.consumers()).isEmpty();
                eventually(
                        "the other executor to be known",
                        () -> !lab.database.strings(sign).equals(ofFirstNode));
                payment = orders.awaitYielding(orders.payLate("payment", "elsewhere"));
            }

            lab.database.update("update ACT_GE_PROPERTY set VALUE_ = '0' where NAME_ = 'pubsub.timers.process'");
            lab.inbox.messageInState(payment, "DONE");
        } finally {
            executor.start();
        }
    }

    /** The yielding messages keep the channel at its limit, and a paused channel holds their timers. */
    @Test
    void latePaymentsThatFillTheirChannelsBacklogDoNotKeepTheirTimersHeld() {
        orders.deploy("limited", "{}");
        List<String> instances = IntStream.range(0, 3)
                .mapToObj(order -> lab.startOrder("limited", "late" + order))
                .toList();
        String unpaid = lab.startOrder("limited", "unpaid");
        orders.pause("limited", ChannelPause.Scope.DELIVERY);
        IntStream.range(0, 3).forEach(order -> lab.inbox.messageInState(orders.pay("limited", "late" + order), "OPEN"));
        lab.node.redeployEvents(Map.of(
                "limited.channel",
                Models.channel(
                        "limited",
                        "limited-sub",
                        "{}",
                        "{\"fixedValue\": \"limited\"}",
                        ", \"consumer\": {\"pauseAtBacklog\": 2}")));
        orders.awaitConsumer("limited", ConsumerStatus.State.PAUSED);
        orders.pass(instances.toArray(String[]::new));
        orders.pass(unpaid);
        instances.forEach(instance -> orders.awaitHeld(instance, Cause.BACKLOG));
        // As if Pub/Sub had sent late payments first.
        lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = current_timestamp where CHANNEL_KEY_ = 'limited'");

        orders.resume("limited");

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        instances.forEach(instance -> assertThat(orders.outcome(instance)).containsExactly("cancelled"));
    }

    private void passAtBusyExecutor(String... instances) {
        dueAtBusyExecutor(Instant.now(), instances);
    }

    /** The timers are locked, as by an executor that has not got to them yet. */
    private void dueAtBusyExecutor(Instant due, String... instances) {
        for (String instance : instances) {
            lab.database.update("update ACT_RU_TIMER_JOB set DUEDATE_ = '" + new Timestamp(due.toEpochMilli())
                    + "', LOCK_OWNER_ = 'busy', LOCK_EXP_TIME_ = '2037-01-01 00:00:00' where ELEMENT_ID_ = 'deadline'"
                    + " and PROCESS_INSTANCE_ID_ = '" + instance + "'");
        }
    }

    private void free(String instance) {
        lab.database.update("update ACT_RU_TIMER_JOB set LOCK_OWNER_ = null, LOCK_EXP_TIME_ = null"
                + " where PROCESS_INSTANCE_ID_ = '" + instance + "'");
    }
}
