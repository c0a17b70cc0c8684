package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;

/**
 * Lets two messages end the last two branches of each order, which have no join. One of them goes to another instance,
 * which signals the order without holding its lock. Checks that every order's caller goes on.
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
            orders.forEach(this::start);

            orders.stream()
                    .flatMap(order -> Stream.of(order, order + SENDER))
                    .forEach(key -> cluster.server.publish(
                            channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key)));
            Cluster.await("all messages to be delivered").until(() -> cluster.database.rows("DONE") == 2 * ORDERS);

            assertThat(cluster.database.strings("select PROC_INST_ID_ from ACT_RU_TASK"))
                    .hasSize(ORDERS)
                    .doesNotHaveDuplicates();
        });
    }

    private void start(String order) {
        RuntimeService runtime = cluster.node(dice.node()).engine.getRuntimeService();
        runtime.startProcessInstanceByKey("signalCaller", Map.of("auftragId", order, "order", order));
        runtime.startProcessInstanceByKey("signalling", Map.of("auftragId", order + SENDER, "order", order));
    }
}
