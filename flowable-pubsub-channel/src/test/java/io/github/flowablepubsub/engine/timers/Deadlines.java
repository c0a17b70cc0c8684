package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.flowable.engine.ManagementService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;

/** Orders with a deadline, which end at the user task {@code paid} or {@code cancelled}. The real executor fires their timers. */
final class Deadlines {

    static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";
    static final String HELD = "LOCK_OWNER_ = 'pubsub-timer-hold'";

    private final Lab lab;

    Deadlines(Lab lab) {
        this.lab = lab;
    }

    static void pollOften(ProcessEngineConfigurationImpl engine) {
        engine.getAsyncExecutorConfiguration().setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(100));
        engine.getAsyncExecutorConfiguration().setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(100));
    }

    static String receive(String event) {
        return "<receiveTask id=\"wait\">" + Models.eventOf(event) + "</receiveTask>";
    }

    /** Returns the elements of a process with a timer on the activity {@code wait}, which these steps begin with. */
    static String withDeadline(String... steps) {
        return Models.chainOf(steps) + boundary("wait", true);
    }

    static String boundary(String activity, boolean interrupting) {
        return "<boundaryEvent id=\"deadline\" name=\"14 days\" attachedToRef=\"%s\" cancelActivity=\"%s\">%s</boundaryEvent>"
                        .formatted(activity, interrupting, TIMER)
                + Models.userTask("cancelled")
                + Models.flow("deadline", "cancelled");
    }

    /** Deploys an event, a channel and a process that all have this name. */
    void deploy(String name, String policy) {
        deployChannel(name, policy, UnaryOperator.identity());
        lab.node.deployProcess(Models.definitions(name, withDeadline(receive(name), Models.userTask("paid"))));
    }

    void deployChannel(String name, String policy, UnaryOperator<String> changeEvent) {
        lab.node.deployEvents(Map.of(name + ".event", changeEvent.apply(Models.event(name))));
        lab.channel(name, policy, "{\"fixedValue\": \"" + name + "\"}");
        awaitConsumer(name, ConsumerStatus.State.RUNNING);
    }

    /** Deploys a channel with the bean {@code lookup}, and a process that waits for it at {@code awaitTransfer}. */
    void deployLookup(String name, String policy) {
        lab.server.createTopic(name);
        lab.server.createSubscription(name + "-sub", name);
        String lookup =
                ", \"receiverDelegateExpression\": \"${lookup}\", \"awaitedAt\": {\"" + name + "\": \"awaitTransfer\"}";
        lab.node.redeployEvents(Map.of(
                name + ".event",
                Models.event(name),
                name + ".channel",
                Models.channel(name, name + "-sub", policy, "{\"fixedValue\": \"" + name + "\"}", lookup)));
        lab.node.deployProcess(Models.definitions(
                name,
                Models.chainOf("<receiveTask id=\"awaitTransfer\"/>", Models.userTask("paid"))
                        + boundary("awaitTransfer", true)));
        awaitConsumer(name, ConsumerStatus.State.RUNNING);
    }

    void awaitConsumer(String channel, ConsumerStatus.State state) {
        eventually("the consumer to be " + state, () -> lab.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.channel().key().equals(channel) && consumer.state() == state));
    }

    void pause(String channel, ChannelPause.Scope scope) {
        lab.node.pubsub.inbox().pause(new ChannelId(channel, ""), scope, "operator", "maintenance");
    }

    void resume(String channel) {
        lab.node.pubsub.inbox().resume(new ChannelId(channel, ""), "operator", null);
    }

    String pay(String topic, String order) {
        return lab.publish(topic, Models.completion(order, 1));
    }

    /** Pays after the due date that {@link #pass} has set. */
    String payLate(String topic, String order) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(4));
        return lab.publish(topic, Models.completion(order, 2));
    }

    /** Waits until the message yields, and fails at once if it is delivered instead. */
    String awaitYielding(String message) {
        String row = "MESSAGE_ID_ = '" + message + "'";
        eventually("the message to yield to a timer", () -> !lab.inbox
                .rows(row + " and (LAST_ERROR_ like 'Timer%' or STATE_ = 'DONE')")
                .isEmpty());
        assertThat(lab.inbox.rows(row).get(0).error()).contains("Timer deadline");
        assertThat(lab.inbox.rows(row).get(0).state()).isEqualTo("OPEN");
        return message;
    }

    void park(long row) {
        lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED', REASON_ = 'PROCESS_FAILED' where ID_ = " + row);
    }

    void retry(long row) {
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = current_timestamp where ID_ = "
                        + row);
    }

    void discard(long row) {
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        inbox.discard(inbox.get(row).orElseThrow().seen(), "operator", "not needed");
    }

    /** Makes the instances' timers due now, which is after all that was published so far. */
    void pass(String... instances) {
        dueAt(lab.node, Date.from(Instant.now().plusMillis(2)), instances);
    }

    static void dueAt(Node node, Date due, String... instances) {
        dueAt(node.engine.getManagementService(), due, instances);
    }

    static void dueAt(ManagementService jobs, Date due, String... instances) {
        jobs.executeCommand(command -> {
            for (String instance : instances) {
                CommandContextUtil.getTimerJobService()
                        .findTimerJobsByProcessInstanceId(instance)
                        .forEach(timer -> timer.setDuedate(due));
            }
            return null;
        });
    }

    /** Waits until the timer is held for this cause, and fails at once if the order is cancelled instead. */
    HeldTimer awaitHeld(String instance, HeldTimer.Cause cause) {
        List<HeldTimer> found = new ArrayList<>();
        eventually("the timer to be held by " + cause, () -> {
            lab.node.pubsub.inbox().search(instance).heldTimers().stream()
                    .filter(timer -> timer.cause() == cause)
                    .forEach(found::add);
            return !found.isEmpty() || tasks(instance).contains("cancelled");
        });
        assertThat(tasks(instance)).doesNotContain("cancelled");
        return found.get(0);
    }

    /** Waits until the order has reached {@code paid} or {@code cancelled}, and returns where it is. */
    List<String> outcome(String instance) {
        eventually("the order to be paid or cancelled", () -> !tasks(instance).isEmpty());
        return tasks(instance);
    }

    private List<String> tasks(String instance) {
        return lab.database.strings("select TASK_DEF_KEY_ from ACT_RU_TASK where PROC_INST_ID_ = '" + instance
                + "' and TASK_DEF_KEY_ in ('paid', 'cancelled')");
    }
}
