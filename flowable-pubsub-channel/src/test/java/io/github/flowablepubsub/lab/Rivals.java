package io.github.flowablepubsub.lab;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause.Scope;
import java.util.List;
import java.util.Map;
import org.flowable.task.api.Task;

/**
 * Orders that wait for a payment and a cancellation at once. Each has an event, a topic and a channel of its own, named
 * {@link #pay} and {@link #cancel}. The process has the key {@link #name}.
 */
public final class Rivals {

    /** The correlation parameters of most events. */
    public static final String ORDER = parameter("auftragId", "string");

    public final String name;
    public final String pay;
    public final String cancel;
    private final Lab lab;

    public Rivals(Lab lab, String name) {
        this.lab = lab;
        this.name = name;
        this.pay = name + "Pay";
        this.cancel = name + "Cancel";
    }

    public static String parameter(String name, String type) {
        return "{\"name\": \"%s\", \"type\": \"%s\", \"correlationParameter\": true}".formatted(name, type);
    }

    /** Deploys an event and its channel. {@code more} has further members of the channel, each after a comma. */
    public Rivals channel(String key, String parameters, String policy, String more) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        lab.node.redeployEvents(Map.of(
                key + ".event",
                "{\"key\": \"%s\", \"name\": \"%s\", \"payload\": [%s]}".formatted(key, key, parameters),
                key + ".channel",
                Models.channel(key, key + "-sub", policy, "{\"fixedValue\": \"" + key + "\"}", more)));
        return this;
    }

    public Rivals channel(String key) {
        return channel(key, ORDER, "{}", "");
    }

    /** Deploys both channels and the {@link #gateway} for events. */
    public Rivals withEvents() {
        return channel(pay).channel(cancel).gateway(Models.catchEvent("payment", pay));
    }

    /** Like {@link #withEvents}, but the payment is a plain BPMN message, whose receiver is found {@code by} this member. */
    public Rivals withBpmnMessage(String type, String by) {
        String correlation = ", \"correlation\": {\"messageName\": \"%s\", \"processDefinitionKey\": \"%s\", %s}"
                .formatted(Models.MESSAGE, name, by);
        return channel(pay, parameter("value", type), "{}", correlation)
                .channel(cancel)
                .gateway(Models.catchMessage("payment"));
    }

    /** Deploys an event gateway that leads to the task {@code paid} or {@code cancelled}. */
    public Rivals gateway(String payment) {
        lab.deployWithMessage(
                name,
                "<startEvent id=\"start\"/><eventBasedGateway id=\"either\"/>" + payment
                        + Models.catchEvent("cancellation", cancel) + userTask("paid") + userTask("cancelled")
                        + flow("start", "either") + flow("either", "payment") + flow("payment", "paid")
                        + flow("either", "cancellation") + flow("cancellation", "cancelled"));
        return this;
    }

    /** Starts an order, whose id is also its business key. */
    public String start(String order) {
        return start(order, order);
    }

    /** Starts an order with the variable {@code value}. */
    public String start(String order, Object value) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(name, order, Map.of("auftragId", order, "value", value))
                .getId();
    }

    /** Publishes a message for an order, and returns its id. */
    public String publish(String channel, String order) {
        return lab.publishNew(channel, "{\"auftragId\": \"" + order + "\"}");
    }

    /** Publishes a message on a paused channel, and returns its row. */
    public InboxTable.Row stored(String channel, String order) {
        return lab.inbox.messageInState(publish(channel, order), "OPEN");
    }

    /** Waits until a message has had its attempt, and asserts that it yields. It then goes on only if it is woken. */
    public InboxTable.Row yielding(String messageId) {
        String row = "MESSAGE_ID_ = '" + messageId + "'";
        String toRow = row + " and YIELDS_TO_ is not null";
        Lab.eventually("an attempt", () -> !lab.inbox
                .rows(toRow + " or " + row + " and STATE_ <> 'OPEN'")
                .isEmpty());
        assertThat(lab.inbox.rows(row).get(0).reason()).isEqualTo("YIELDING");
        String later = "current_timestamp + interval '1' hour";
        String notDue = " and NEXT_ATTEMPT_ > current_timestamp + interval '1' second";
        Lab.eventually(
                "a poll to put off",
                () -> lab.inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = " + later + " where " + toRow + notDue)
                        == 1);
        return lab.inbox.rows(row).get(0);
    }

    public Rivals pause(String channel) {
        return pause(channel, Scope.DELIVERY);
    }

    public Rivals pause(String channel, Scope scope) {
        lab.node.pubsub.inbox().pause(new ChannelId(channel, ""), scope, "erika", "a test");
        return this;
    }

    public void resume(String channel) {
        lab.node.pubsub.inbox().resume(new ChannelId(channel, ""), "erika", null);
    }

    /** Returns the ids of the user tasks at which an instance stands. */
    public List<String> tasks(String instance) {
        return lab.node.engine.getTaskService().createTaskQuery().processInstanceId(instance).list().stream()
                .map(Task::getTaskDefinitionKey)
                .toList();
    }
}
