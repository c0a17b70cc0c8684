package io.github.flowablepubsub.system;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.OtherNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;

/**
 * Lets two messages end the last two branches of each order, which have no join. One of them goes to another instance,
 * which signals the order without holding its lock. One order stays locked meanwhile, and must hold up no signal.
 * Checks that every order's caller goes on, at the latest after the periodic check: on a busy machine, a delivery can outlast
 * the signal's short wait for the lock.
 */
final class SignalRace {
    private static final String EVENT = "besideSignal";
    private static final String SENDER = "-sender";
    private static final int ORDERS = 40;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    SignalRace(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "signals";
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of("besideSignal.event", Models.event(EVENT)));
        String wait = Models.catchEvent("wait", EVENT);
        String signal = "<signalEventDefinition flowable:signalExpression='${order}'/>";
        node.deployProcess(Models.definitions(
                "signalled",
                Models.chainOf(wait) + "<intermediateCatchEvent id='catch'>" + signal + "</intermediateCatchEvent>"
                        + Models.flow("start", "catch")));
        node.deployProcess(Models.chain(
                "signalling", wait, "<intermediateThrowEvent id=\"throw\">" + signal + "</intermediateThrowEvent>"));
        node.deployProcess(Models.chain(
                "signalCaller",
                "<callActivity id=\"call\" calledElement='signalled' flowable:inheritVariables='true'/>",
                Models.userTask("ship")));
    }

    void play() {
        cluster.withChannel(channel, "{}", EVENT, dice.node(), () -> {
            List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
            List<String> callers = orders.stream().map(this::start).toList();

            OtherNode.holdLock(cluster.node(dice.node()).engine, callers.get(0), () -> {
                publish(orders.get(0) + SENDER);
                orders.stream()
                        .skip(1)
                        .flatMap(order -> Stream.of(order, order + SENDER))
                        .forEach(this::publish);
                awaitDelivered(2 * ORDERS - 1);
            });
            publish(orders.get(0));
            awaitDelivered(2 * ORDERS);

            BranchRace.assertShippedAfterTheChecks(cluster, ORDERS);
        });
    }

    private void publish(String key) {
        cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
    }

    private void awaitDelivered(int messages) {
        Cluster.await(messages + " deliveries").until(() -> cluster.database.rows("DONE") == messages);
    }

    /** Returns the order's caller, whose lock covers the order. */
    private String start(String order) {
        RuntimeService runtime = cluster.node(dice.node()).engine.getRuntimeService();
        runtime.startProcessInstanceByKey("signalling", Map.of("auftragId", order + SENDER, "order", order));
        return runtime.startProcessInstanceByKey("signalCaller", Map.of("auftragId", order, "order", order))
                .getId();
    }
}
