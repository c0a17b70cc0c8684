package io.github.flowablepubsub.system;

import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;

/**
 * Plays models in which Flowable alone would lose a payment, erase a value, or use a value twice. Payments race with the
 * starts of their orders, on two nodes.
 */
final class LossyModels {
    private static final String EVENT = "valuedPayment";
    private static final String PROCESS = "valued";
    private static final int ORDERS = 6;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    LossyModels(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "valued";
    }

    void play() {
        playAuditAndGateway();
        playMissingField();
    }

    /** An audit process starts on each payment. A losing branch would erase the note that every other order has. */
    private void playAuditAndGateway() {
        String loser = Models.catchEvent("remark", "remarked")
                .replace("</ext", "<flowable:eventOutParameter source='note' target='note'/></ext");
        String order = Models.chainOf(
                        "<eventBasedGateway id=\"either\"/>", Models.catchEvent("wait", EVENT), Models.userTask("ship"))
                + loser
                + flow("either", "remark");
        String audit = "<startEvent id='start'><extensionElements><flowable:eventType>" + EVENT
                + "</flowable:eventType></extensionElements></startEvent><userTask id='audit'/>"
                + flow("start", "audit");
        String deployment = deploy(Models.definitions(PROCESS, order), Models.definitions("valuedAudit", audit));
        cluster.withChannel(channel, "{}", EVENT, dice.node(), () -> {
            List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
            orders.forEach(key -> pay(channel, key, ""));
            for (int i = 0; i < ORDERS; i++) {
                String key = orders.get(i);
                start(i % 2 == 0 ? Map.of("auftragId", key) : Map.of("auftragId", key, "note", "fragile"));
            }
            assertThat(awaitOutcomes(ORDERS)).hasSize(ORDERS / 2).allMatch(row -> row.reason()
                    .equals("ERASES_VARIABLE"));

            repair("note", null, ORDERS);
            assertThat(Stream.of("ship", "audit").map(this::tasks)).containsOnly((long) ORDERS);
        });
        engine().getRepositoryService().deleteDeployment(deployment, true);
    }

    /** Each order's second payment lacks the amount. */
    private void playMissingField() {
        String order =
                Models.chainOf(Models.catchMessage("first"), Models.catchMessage("second"), Models.userTask("ship"));
        String deployment = deploy(Models.withMessage(PROCESS, order));
        String plain = channel + "Plain";
        String policyAndTarget =
                "{}, \"correlation\": {\"messageName\": \"%s\", \"processDefinitionKey\": \"%s\", \"variable\": \"auftragId\"}"
                        .formatted(Models.MESSAGE, PROCESS);
        cluster.withChannel(plain, policyAndTarget, EVENT, dice.node(), () -> {
            List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
            orders.forEach(key -> pay(plain, key, ", \"amount\": \"30\""));
            orders.forEach(key -> start(Map.of("auftragId", key)));
            assertThat(awaitOutcomes(ORDERS)).isEmpty();
            orders.forEach(key -> pay(plain, key, ""));
            assertThat(awaitOutcomes(2 * ORDERS)).hasSize(ORDERS).allMatch(row -> row.reason()
                    .equals("MISSING_FIELD"));

            repair("amount", "70", 2 * ORDERS);
            assertThat(tasks("ship")).isEqualTo(ORDERS);
        });
        engine().getRepositoryService().deleteDeployment(deployment, true);
    }

    private ProcessEngine engine() {
        return cluster.node(dice.node()).engine;
    }

    private String deploy(String... models) {
        var deployment = engine().getRepositoryService()
                .createDeployment()
                .addString(
                        "valued.event",
                        """
                        {"key": "%s", "payload": [{"name": "amount", "type": "string"},
                          {"name": "auftragId", "type": "string", "correlationParameter": true}]}"""
                                .formatted(EVENT));
        for (int i = 0; i < models.length; i++) {
            deployment.addString("valued" + i + ".bpmn20.xml", models[i]);
        }
        return deployment.deploy().getId();
    }

    private void start(Map<String, Object> variables) {
        engine().getRuntimeService().startProcessInstanceByKey(PROCESS, variables);
    }

    private void pay(String topic, String order, String fields) {
        cluster.server.publish(topic, "{\"auftragId\": \"" + order + "\"" + fields + "}", Map.of(Message.NAME, order));
    }

    /** Returns the parked messages. */
    private List<InboxTable.Row> awaitOutcomes(int messages) {
        Cluster.await("each payment to be delivered or parked")
                .until(() -> cluster.database.rows("DONE") + cluster.database.rows("PARKED") == messages);
        return new InboxTable(cluster.database).rows("STATE_ = 'PARKED'");
    }

    /** Changes a variable of all orders, and retries the parked messages. */
    private void repair(String variable, String value, int messages) {
        RuntimeService runtime = engine().getRuntimeService();
        runtime.createProcessInstanceQuery()
                .processDefinitionKey(PROCESS)
                .list()
                .forEach(order -> runtime.setVariable(order.getId(), variable, value));
        for (InboxTable.Row row : awaitOutcomes(messages)) {
            PubSubInboxService inbox = cluster.node(dice.node()).pubsub.inbox();
            inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator");
        }
        Cluster.await("the retried payments").until(() -> cluster.database.rows("DONE") == messages);
    }

    private long tasks(String id) {
        return engine().getTaskService().createTaskQuery().taskDefinitionKey(id).count();
    }
}
