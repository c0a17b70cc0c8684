package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the deadlines of many orders pass while the database is unavailable. Some orders are paid in time, some too late,
 * and some never. One node gets the database back long before the other, which still has payments that it could not
 * store. Checks that exactly the orders that were not paid in time are cancelled.
 */
final class OutageDeadlines {

    private static final String EVENT = "timedPayment";
    private static final int ORDERS = 30;

    /** Longer than a node with an emulator takes to catch up. */
    private static final Duration HEAD_START = Duration.ofSeconds(8);

    /** Publish times and due dates have whole milliseconds, and must differ. */
    private static final Duration TICK = Duration.ofMillis(2);

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    /** Needs the models of {@link TimeoutRace}. */
    OutageDeadlines(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "outage";
    }

    void play() {
        cluster.withChannel(channel, "{}", EVENT, dice.node(), this::failAcrossDeadlines);
    }

    private void failAcrossDeadlines() {
        Map<String, String> expected = new HashMap<>();
        List<String> inTime = new ArrayList<>();
        List<String> tooLate = new ArrayList<>();
        for (int order = 0; order < ORDERS; order++) {
            String key = dice.newKey();
            int kind = order < 3 ? order : dice.between(0, 3);
            boolean paysInTime = kind % 3 == 0;
            expected.put(start(key), paysInTime ? "paid" : "cancelled");
            if (kind != 2) {
                (paysInTime ? inTime : tooLate).add(key);
            }
        }
        Cluster.await("both consumers to run")
                .until(() -> cluster.nodes().stream().allMatch(node -> node.pubsub.consumers().stream()
                        .anyMatch(consumer -> consumer.channel().key().equals(channel)
                                && consumer.state() == ConsumerStatus.State.RUNNING)));

        try {
            cluster.pools().forEach(pool -> pool.plug.pull());
            inTime.forEach(this::pay);
            passDeadlines();
            tooLate.forEach(this::pay);
            cluster.pools().get(dice.node()).plug.plugIn();
            Cluster.await("each timer to be fired or held")
                    .until(() -> cluster.database.count("ACT_RU_TIMER_JOB", "1 = 1") == 0);
            // Nothing is to happen meanwhile, so there is no event to wait for.
            Uninterruptibles.sleepUninterruptibly(HEAD_START);
        } finally {
            cluster.pools().forEach(pool -> pool.plug.plugIn());
        }

        Cluster.await("each order to be paid or cancelled").until(() -> {
            assertThat(YieldInvariant.check(cluster.database)).isEmpty();
            return expected.keySet().stream()
                    .noneMatch(order -> cluster.tasks(order).isEmpty());
        });
        expected.forEach((order, outcome) -> assertThat(cluster.tasks(order)).containsExactly(outcome));
        Cluster.await("the late payments to wait, and every instance to be unlocked")
                .until(() -> cluster.database.rows("WAITING") == tooLate.size()
                        && cluster.database.count("ACT_RU_EXECUTION", "LOCK_TIME_ is not null") == 0);
    }

    /** The test's own connection is not affected by the outage. */
    private void passDeadlines() {
        Uninterruptibles.sleepUninterruptibly(TICK);
        cluster.database.run("update ACT_RU_TIMER_JOB set DUEDATE_ = ?", update -> {
            update.setTimestamp(1, new Timestamp(Instant.now().toEpochMilli()));
            return update.executeUpdate();
        });
        Uninterruptibles.sleepUninterruptibly(TICK);
    }

    private void pay(String key) {
        cluster.server.publish(channel, Models.completion(key, 1), Map.of(Message.NAME, key));
    }

    private String start(String key) {
        return cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey("timedOrder", Map.of("auftragId", key))
                .getId();
    }
}
