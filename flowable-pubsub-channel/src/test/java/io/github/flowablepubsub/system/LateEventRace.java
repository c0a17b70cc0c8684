package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.RepositoryService;

/**
 * Deploys an event while its first messages are being stored and attempted, and then publishes each message again.
 * Checks that each order starts one instance, although its deduplication key could not be read on arrival.
 */
final class LateEventRace {
    private static final String EVENT = "placedEarly";
    private static final String PROCESS = "early";
    private static final int ORDERS = 60;

    private final Cluster cluster;
    private final Dice dice;
    private final String prefix;

    LateEventRace(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.prefix = History.prefix(seed);
    }

    void play() {
        String process = deploy(
                PROCESS + ".bpmn20.xml",
                Models.definitions(
                        PROCESS,
                        "<startEvent id=\"start\"><extensionElements><flowable:eventType>" + EVENT
                                + "</flowable:eventType></extensionElements></startEvent>"
                                + Models.flow("start", "bill") + Models.userTask("bill")));
        for (String ack : List.of("afterStore", "afterCorrelation")) {
            String channel = prefix + ack;
            String policy = "{\"ack\": \"" + ack + "\", \"deduplication\": {\"key\": \"payload:auftragId\"}}";
            cluster.withChannel(channel, policy, EVENT, dice.node(), () -> race(channel));
        }
        repository().deleteDeployment(process, true);
    }

    private void race(String channel) {
        List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
        orders.forEach(key -> publish(channel, key));
        Cluster.await("the first message to be received")
                .until(() -> cluster.database.count("FLW_PUBSUB_INBOX", "1 = 1") > 0
                        || cluster.server.stats(channel).nacks() > 0);
        String event = deploy(EVENT + ".event", Models.event(EVENT));
        awaitDeliveries(channel);

        orders.forEach(key -> publish(channel, key));
        awaitDeliveries(channel);

        assertThat(cluster.database.count("ACT_RU_TASK", "TASK_DEF_KEY_ = 'bill'"))
                .isEqualTo(ORDERS);
        repository().deleteDeployment(event, true);
    }

    private void awaitDeliveries(String channel) {
        Cluster.await("each message to be acked and finished")
                .until(() -> cluster.server.stats(channel).unacked() == 0
                        && cluster.database.count("FLW_PUBSUB_INBOX", "STATE_ <> 'DONE'") == 0);
    }

    private RepositoryService repository() {
        return cluster.node(dice.node()).engine.getRepositoryService();
    }

    private String deploy(String name, String content) {
        return repository().createDeployment().addString(name, content).deploy().getId();
    }

    private void publish(String channel, String key) {
        cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
    }
}
