package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Cancels each order by a message while the executors run its asynchronous step and its send, in both ack modes. Checks
 * that exactly the work that has not committed is reported, and only once, although deliveries lose races.
 */
final class CancellationRace {
    private static final String EVENT = "withdrawn";

    /** As many as the log limit allows for one activity. */
    private static final int ORDERS = 10;

    private final Cluster cluster;
    private final Dice dice;
    private final String prefix;

    CancellationRace(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.prefix = "cancel" + seed;
    }

    static void deployEvent(Node node) {
        node.deployEvents(Map.of(EVENT + ".event", Models.event(EVENT)));
    }

    void play() {
        play(prefix + "inbox", "{}");
        play(prefix + "direct", "{\"ack\": \"afterCorrelation\"}");
    }

    private void play(String name, String policy) {
        cluster.node(0).deployProcess(model(name));
        cluster.withChannel(name, policy, EVENT, dice.node(), () -> raceAll(name));
    }

    private void raceAll(String name) {
        try (LogLines log = new LogLines()) {
            List<String> instances = new ArrayList<>(List.of(race(name, "step"), race(name, "send")));
            while (instances.size() < ORDERS) {
                instances.add(race(name, ""));
            }
            Cluster.await("the warnings")
                    .untilAsserted(() -> instances.forEach(instance -> assertThat(log.all())
                            .filteredOn(line -> line.contains(" cancelled: ") && line.contains(instance))
                            .map(line -> line.substring(0, line.indexOf(':')))
                            .as("the warnings about instance %s", instance)
                            .isEqualTo(expectedWarnings(instance))));
        }
    }

    /** Starts and cancels an order. Unless {@code failing} is empty, that job fails, so that it is certainly cancelled. */
    private String race(String name, String failing) {
        String key = dice.newKey();
        String instance = cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(name, Map.of("auftragId", key, "failing", failing))
                .getId();
        if (failing.equals("send") || (failing.isEmpty() && dice.percent(50))) {
            Cluster.await("the step").until(() -> has(instance, "booked"));
        }
        cluster.server.publish(name, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
        Cluster.await("the cancellation").until(() -> has(instance, "cancelled"));
        return instance;
    }

    private List<String> expectedWarnings(String instance) {
        if (has(instance, "sent")) {
            return List.of();
        }
        return List.of(has(instance, "booked") ? "WARN Send cancelled" : "WARN Step cancelled");
    }

    private boolean has(String instance, String variable) {
        return cluster.node(0).engine.getRuntimeService().hasVariable(instance, variable);
    }

    private static String model(String name) {
        String step =
                """
                <serviceTask id="%s-step" flowable:async="true" flowable:resultVariable="booked"
                    flowable:expression="${failing == 'step' ? undefined : true}"/>"""
                        .formatted(name);
        String send = Models.sendTask(name + "-send", "outbox", "outbox", "")
                .replace("${auftragId}", "${failing == 'send' ? undefined : auftragId}");
        String cancellation = "<subProcess id=\"cancellation\" triggeredByEvent=\"true\">"
                + "<startEvent id=\"cancel\" isInterrupting=\"true\">" + Models.eventOf(EVENT) + "</startEvent>"
                + setting("cancelled") + Models.userTask("refund")
                + Models.flow("cancel", "cancelled") + Models.flow("cancelled", "refund") + "</subProcess>";
        return Models.definitions(
                name, Models.chainOf(step, send, setting("sent"), Models.userTask("ship")) + cancellation);
    }

    private static String setting(String variable) {
        return "<serviceTask id=\"%1$s\" flowable:expression=\"${true}\" flowable:resultVariable=\"%1$s\"/>"
                .formatted(variable);
    }
}
