package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.Map;
import org.flowable.engine.ManagementService;

/**
 * Fires the timer of each order's wait on either node, just as its message is delivered. Checks that each order takes
 * exactly one branch, that its message is accounted for, and that no instance stays locked. Both branches end at a user
 * task, so a forgotten lock stays visible.
 */
final class TimeoutRace {
    private static final String EVENT = "timedPayment";
    private static final int ORDERS = 40;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    TimeoutRace(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "timeouts";
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of("timedPayment.event", Models.event(EVENT)));
        String wait = "<receiveTask id=\"wait\">" + Models.eventOf(EVENT) + "</receiveTask>";
        String timeout =
                """
                <boundaryEvent id="timeout" attachedToRef="wait">
                  <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
                </boundaryEvent>
                """;
        node.deployProcess(Models.definitions(
                "timedOrder",
                Models.chainOf(wait, Models.userTask("paid"))
                        + timeout
                        + Models.userTask("cancelled")
                        + Models.flow("timeout", "cancelled")));
    }

    void play() {
        cluster.withChannel(channel, "{}", EVENT, dice.node(), this::raceAll);
    }

    private void raceAll() {
        for (int order = 1; order <= ORDERS; order++) {
            race("order" + order);
        }

        Cluster.await("every job to finish, and every instance to be unlocked")
                .until(() -> count("ACT_RU_JOB", "1 = 1") == 0
                        && count("ACT_RU_TIMER_JOB", "1 = 1") == 0
                        && count("FLW_PUBSUB_INBOX", "STATE_ in ('DONE', 'WAITING')") == ORDERS
                        && count("ACT_RU_EXECUTION", "LOCK_TIME_ is not null") == 0);
        assertThat(cluster.database.strings("select PROC_INST_ID_ from ACT_RU_TASK"))
                .hasSize(ORDERS)
                .doesNotHaveDuplicates();
        assertThat(count("ACT_RU_TASK", "TASK_DEF_KEY_ = 'paid'")).isEqualTo(cluster.database.rows("DONE"));
    }

    private void race(String key) {
        Node node = cluster.node(dice.node());
        String instance = node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("timedOrder", Map.of("auftragId", key))
                .getId();
        ManagementService jobs = node.engine.getManagementService();
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();

        cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
        Cluster.await("the message to be stored")
                .until(() -> count("FLW_PUBSUB_INBOX", "CORRELATION_KEY_ = '" + key + "'") == 1);
        try {
            jobs.moveTimerToExecutableJob(timer);
        } catch (RuntimeException lostTheRace) {
            Cluster.await("the delivery to remove the timer")
                    .until(() -> count("ACT_RU_TIMER_JOB", "ID_ = '" + timer + "'") == 0);
        }
    }

    private long count(String table, String where) {
        return cluster.database.count(table, where);
    }
}
