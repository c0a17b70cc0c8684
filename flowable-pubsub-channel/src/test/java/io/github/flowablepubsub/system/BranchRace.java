package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lets a message and a job end the last two branches of each order, which have no join. Flowable then leaves some orders
 * without a token. Checks that the periodic checks of both nodes, which run at once, let each caller go on once.
 */
final class BranchRace {
    private static final String EVENT = "lastBranch";
    private static final int ORDERS = 40;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    BranchRace(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "branches";
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of("lastBranch.event", Models.event(EVENT)));
        String book = "<serviceTask id=\"book\" flowable:async='true' flowable:expression='${true}'/>";
        node.deployProcess(Models.definitions(
                "twoBranches", Models.chainOf(Models.catchEvent("wait", EVENT)) + book + Models.flow("start", "book")));
        node.deployProcess(Models.chain(
                "branchCaller",
                "<callActivity id=\"call\" calledElement='twoBranches' flowable:inheritVariables='true'/>",
                Models.userTask("ship")));
    }

    void play() {
        cluster.withChannel(channel, "{}", EVENT, dice.node(), () -> {
            race();
            assertShippedAfterTheChecks(cluster, ORDERS);
        });
    }

    /** Checks that the periodic checks end each stranded order once, so that all callers go on. */
    static void assertShippedAfterTheChecks(Cluster cluster, int orders) {
        cluster.nodes().parallelStream().forEach(node -> RuntimeInternals.countStranded(node.pubsub));

        assertThat(shipped(cluster)).hasSize(orders).doesNotHaveDuplicates();
        assertThat(cluster.database.strings("select INSTANCE_ID_ from FLW_PUBSUB_AUDIT where ACTION_ = 'END_SCOPE'"))
                .doesNotHaveDuplicates();
        assertThat(cluster.nodes())
                .extracting(node -> RuntimeInternals.countStranded(node.pubsub))
                .containsOnly(0L);
    }

    /** The messages are buffered first, so that each is delivered just as its order's job runs. */
    private void race() {
        List<String> keys = Stream.generate(dice::newKey).limit(ORDERS).toList();
        keys.forEach(
                key -> cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key)));
        Cluster.await("the messages to be buffered").until(() -> cluster.database.rows("WAITING") == ORDERS);
        for (String key : keys) {
            cluster.node(dice.node())
                    .engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("branchCaller", Map.of("auftragId", key));
        }
        Cluster.await("both branches to end")
                .until(() -> cluster.database.rows("DONE") == ORDERS
                        && cluster.database.count("ACT_RU_EXECUTION", "ACT_ID_ = 'book'") == 0);
    }

    private static List<String> shipped(Cluster cluster) {
        return cluster.database.strings("select PROC_INST_ID_ from ACT_RU_TASK");
    }
}
