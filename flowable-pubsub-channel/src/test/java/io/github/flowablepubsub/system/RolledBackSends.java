package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * Each order sends one event by a job and one synchronously, and for some orders the next step or the commit then fails once. Pub/Sub
 * also loses some confirmations. Checks that a channel without a deduplication key books each event once.
 */
final class RolledBackSends {
    private static final String EVENT = "resent";
    private static final int ORDERS = 20;
    private static final Set<String> FAILING = ConcurrentHashMap.newKeySet();

    public static final class FailsOnce implements JavaDelegate {
        @Override
        public void execute(DelegateExecution execution) {
            if (FAILING.remove(execution.getVariable("auftragId", String.class))) {
                if (execution.getId().hashCode() % 2 == 0) {
                    throw new IllegalStateException("the step fails once");
                }
                Context.getTransactionContext().addTransactionListener(TransactionState.COMMITTING, command -> {
                    throw new IllegalStateException("the commit fails once");
                });
            }
        }
    }

    private final Cluster cluster;
    private final Dice dice;
    private final String prefix;

    RolledBackSends(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.prefix = History.prefix(seed);
    }

    void play() {
        for (String ack : List.of("afterStore", "afterCorrelation")) {
            String channel = prefix + ack;
            cluster.withChannel(channel, "{\"ack\": \"" + ack + "\"}", EVENT, dice.node(), () -> send(channel));
        }
    }

    private void send(String topic) {
        RepositoryService repository = cluster.node(0).engine.getRepositoryService();
        String deployment = deploy(repository, topic);
        AtomicInteger publishes = new AtomicInteger();
        cluster.pubSub.loseConfirmations(topic, () -> publishes.incrementAndGet() % 10 == 0);

        for (int i = 0; i < ORDERS; i++) {
            int started = i;
            // Flowable takes two connections for each failed job, so many at once would exhaust a node's pool.
            Cluster.await("the earlier orders to send").until(() -> started - tasks("sent") < 4);
            String order = dice.newKey();
            if (dice.oneOf(List.of(true, false))) {
                FAILING.add(order);
            }
            cluster.node(dice.node())
                    .engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("resending", Map.of("auftragId", order));
        }
        Cluster.await("each event to be sent, acked and finished")
                .until(() -> tasks("sent") == ORDERS
                        && cluster.database.count("FLW_PUBSUB_OUTBOX", "1 = 1") == 0
                        && cluster.server.stats(topic).unacked() == 0
                        && cluster.database.count("FLW_PUBSUB_INBOX", "STATE_ <> 'DONE'") == 0);

        assertThat(cluster.server.published(topic)).hasSizeGreaterThan(2 * ORDERS);
        assertThat(tasks("book")).isEqualTo(2 * ORDERS);
        cluster.pubSub.heal(topic);
        repository.deleteDeployment(deployment, true);
    }

    private long tasks(String id) {
        return cluster.database.count("ACT_RU_TASK", "TASK_DEF_KEY_ = '" + id + "'");
    }

    private String deploy(RepositoryService repository, String topic) {
        String out = topic + "Out";
        cluster.node(0).deployEvents(Map.of(EVENT + ".event", Models.event(EVENT)));
        // The application's store hook needs a name for each message.
        String channel =
                """
                {"key": "%s", "channelType": "outbound", "type": "pubsub", "topic": "%s", "attributes": {"%s": "sent"}}
                """
                        .formatted(out, topic, Message.NAME);
        cluster.deploy(Map.of(out, channel), 0);
        String sender = Models.chain(
                "resending",
                Models.sendTask("byJob", EVENT, out, ""),
                Models.sendTask("atOnce", EVENT, out, "<flowable:sendSynchronously>true</flowable:sendSynchronously>"),
                "<serviceTask id=\"step\" flowable:class=\"" + FailsOnce.class.getName() + "\"/>",
                Models.userTask("sent"));
        String receiver = Models.definitions(
                "booking",
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>" + EVENT
                        + "</flowable:eventType></extensionElements></startEvent>" + Models.flow("start", "book")
                        + Models.userTask("book"));
        return repository
                .createDeployment()
                .addString("resending.bpmn20.xml", sender)
                .addString("booking.bpmn20.xml", receiver)
                .deploy()
                .getId();
    }
}
