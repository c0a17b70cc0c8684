package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Lets the deadlines of many orders pass while their channel is paused, once with each scope. Some orders are paid in
 * time, and a node is replaced during the pause. Checks that exactly the unpaid orders are cancelled.
 */
final class PausedDeadlines {

    private static final String EVENT = "timedPayment";
    private static final int ORDERS = 30;

    private final Cluster cluster;
    private final Dice dice;
    private final ChannelId channel;
    private final String ack;

    /** Needs the models of {@link TimeoutRace}. */
    PausedDeadlines(Cluster cluster, long seed, String ack) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = new ChannelId(History.prefix(seed) + "deadlines" + ack, "");
        this.ack = ack;
    }

    void play() {
        cluster.withChannel(channel.key(), "{\"ack\": \"" + ack + "\"}", EVENT, dice.node(), () -> {
            for (ChannelPause.Scope scope : ChannelPause.Scope.values()) {
                pauseAcrossDeadlines(scope);
            }
        });
    }

    private void pauseAcrossDeadlines(ChannelPause.Scope scope) {
        awaitConsumers(ConsumerStatus.State.RUNNING);
        cluster.node(dice.node()).pubsub.inbox().pause(channel, scope, "operator", "maintenance");
        boolean stores = scope == ChannelPause.Scope.DELIVERY && ack.equals("afterStore");
        if (!stores) {
            awaitConsumers(ConsumerStatus.State.PAUSED);
        }
        Map<String, String> expected = new HashMap<>();
        List<String> paid = new ArrayList<>();
        for (int order = 0; order < ORDERS; order++) {
            String key = scope + "-" + order;
            boolean pays = order == 0 || (order > 1 && dice.node() == 0);
            expected.put(start(key), pays ? "paid" : "cancelled");
            if (pays) {
                paid.add(key);
            }
        }
        paid.forEach(
                key -> cluster.server.publish(channel.key(), Models.completion(key, 1), Map.of(Message.NAME, key)));
        if (stores) {
            Cluster.await("the payments to be stored").until(() -> cluster.database.rows("OPEN") == paid.size());
        }

        Date due = Date.from(Instant.now().plusMillis(2));
        cluster.node(0).engine.getManagementService().executeCommand(command -> {
            expected.keySet().forEach(order -> CommandContextUtil.getTimerJobService()
                    .findTimerJobsByProcessInstanceId(order)
                    .forEach(timer -> timer.setDuedate(due)));
            return null;
        });
        Cluster.await("each timer to be fired or held")
                .until(() -> cluster.database.count("ACT_RU_TIMER_JOB", "1 = 1") == 0
                        && cluster.database.count("ACT_RU_JOB", "coalesce(LOCK_OWNER_, '') != 'pubsub-timer-hold'")
                                == 0);
        cluster.replaceEngine(dice.node());
        cluster.node(dice.node()).pubsub.inbox().resume(channel, "operator", null);

        Cluster.await("each order to be paid or cancelled").until(() -> expected.keySet().stream()
                .noneMatch(order -> cluster.tasks(order).isEmpty()));
        expected.forEach((order, outcome) -> assertThat(cluster.tasks(order)).containsExactly(outcome));
        Cluster.await("every instance to be unlocked")
                .until(() -> cluster.database.count("ACT_RU_EXECUTION", "LOCK_TIME_ is not null") == 0);
    }

    private String start(String key) {
        Node node = cluster.node(dice.node());
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("timedOrder", Map.of("auftragId", key))
                .getId();
    }

    private void awaitConsumers(ConsumerStatus.State state) {
        Cluster.await("both consumers to be " + state)
                .until(() -> cluster.nodes().stream().allMatch(node -> node.pubsub.consumers().stream()
                        .anyMatch(consumer -> consumer.channel().equals(channel) && consumer.state() == state)));
    }
}
