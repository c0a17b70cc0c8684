package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Pays and cancels each order, on two channels, while slow steps of other orders occupy the payments' channel. Checks
 * that the message which was published first decides, and that the orders that were cancelled first don't wait.
 */
final class SlowChannel {

    private static final String PAYMENT = "slowPayment";
    private static final String CANCELLATION = "fastCancellation";
    private static final int ORDERS = 20;

    private final Cluster cluster;
    private final Dice dice;
    private final String payments;
    private final String cancellations;

    SlowChannel(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.payments = History.prefix(seed) + "payments";
        this.cancellations = History.prefix(seed) + "cancellations";
    }

    static void deployModels(Node node) {
        node.deployEvents(
                Map.of(PAYMENT + ".event", Models.event(PAYMENT), CANCELLATION + ".event", Models.event(CANCELLATION)));
        String wait = "<receiveTask id=\"wait\">" + Models.eventOf(PAYMENT) + "</receiveTask>";
        node.deployProcess(Models.definitions(
                "cancellableOrder",
                Models.chainOf(wait, Models.service("book", StepGate.BEAN), Models.userTask("paid"))
                        + "<boundaryEvent id=\"cancel\" attachedToRef=\"wait\">" + Models.eventOf(CANCELLATION)
                        + "</boundaryEvent>" + Models.userTask("cancelled") + Models.flow("cancel", "cancelled")));
    }

    void play() {
        cluster.server.createTopic(payments);
        cluster.server.createSubscription(payments, payments);
        String file = Models.channel(
                payments,
                payments,
                "{}",
                "{\"fixedValue\": \"" + PAYMENT + "\"}",
                ", \"consumer\": {\"maxConcurrentDeliveries\": 1}");
        cluster.deploy(Map.of(payments, file), dice.node());
        cluster.withChannel(cancellations, "{}", CANCELLATION, dice.node(), this::payAndCancel);
        cluster.server.deleteSubscription(payments);
        cluster.server.deleteTopic(payments);
    }

    private void payAndCancel() {
        Map<String, String> expected = new HashMap<>();
        cluster.gate.close();
        try {
            for (int node = 0; node < Cluster.NODES; node++) {
                String key = dice.newKey();
                expected.put(start(key), "paid");
                store(payments, key);
            }
            Cluster.await("a slow step on each node")
                    .until(() -> cluster.gate.keys().size() == Cluster.NODES);

            List<String> cancelledFirst = new ArrayList<>();
            for (int order = 0; order < ORDERS; order++) {
                String key = dice.newKey();
                String instance = start(key);
                boolean paysFirst = order == 0 || (order > 1 && dice.percent(60));
                expected.put(instance, paysFirst ? "paid" : "cancelled");
                store(paysFirst ? payments : cancellations, key);
                store(paysFirst ? cancellations : payments, key);
                if (!paysFirst) {
                    cancelledFirst.add(instance);
                }
            }
            awaitChecking(
                    "each cancellation to be delivered or to yield",
                    () -> cluster.database.count(
                                            "FLW_PUBSUB_INBOX",
                                            "CHANNEL_KEY_ = '" + cancellations
                                                    + "' and STATE_ = 'OPEN' and YIELDS_TO_ is null")
                                    == 0
                            && haveOutcome(cancelledFirst));
        } finally {
            cluster.gate.open();
        }
        awaitChecking(
                "each message to have its outcome",
                () -> haveOutcome(expected.keySet()) && cluster.database.rows("OPEN") == 0);
        expected.forEach((order, outcome) -> assertThat(cluster.tasks(order)).containsExactly(outcome));
    }

    private void awaitChecking(String what, BooleanSupplier condition) {
        Cluster.await(what).until(() -> {
            assertThat(YieldInvariant.check(cluster.database)).isEmpty();
            return condition.getAsBoolean();
        });
    }

    private boolean haveOutcome(Collection<String> instances) {
        return instances.stream().noneMatch(order -> cluster.tasks(order).isEmpty());
    }

    private String start(String key) {
        return cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey("cancellableOrder", Map.of("auftragId", key))
                .getId();
    }

    /** Waits for the row, because the inbox can't know of a message that is still on its way to a healthy consumer. */
    private void store(String channel, String key) {
        // Gives each message a distinct publish time.
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
        String id = cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
        Cluster.await("the message to be stored")
                .until(() -> cluster.database.count("FLW_PUBSUB_INBOX", "MESSAGE_ID_ = '" + id + "'") == 1);
    }
}
