package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.job.api.Job;

/**
 * Publishes each instalment two or three times with a new message id, as a client does whose confirmations get lost.
 * Some orders start only afterwards. Checks that each instalment is booked once although the channel names no
 * deduplication key, and that the key {@code content} leaves nothing to an operator. Moving or deleting the
 * dead-letter jobs of the resends changes nothing.
 */
final class PublisherRetries {
    private static final String EVENT = "orderCompleted";
    private static final String PROCESS = "instalments";
    private static final int ORDERS = 6;
    private static final List<Integer> AMOUNTS = List.of(1, 10);

    private record Payment(String order, int amount) {}

    private final Cluster cluster;
    private final Dice dice;
    private final String prefix;

    PublisherRetries(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.prefix = History.prefix(seed);
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of(EVENT + ".event", Models.EVENT));
        node.deployProcess(Models.definitions(
                PROCESS,
                "<startEvent id='start'/>" + Models.catchEvent("wait")
                        + "<serviceTask id='book' flowable:expression='${paid + completedItems}' flowable:resultVariable='paid'/>"
                        + Models.flow("start", "wait") + Models.flow("wait", "book") + Models.flow("book", "wait")));
    }

    void play() {
        play("stored", "{}");
        play("unordered", "{'order': 'none'}");
        play("direct", "{'ack': 'afterCorrelation'}");
        play("content", "{'events': {'" + EVENT + "': {'deduplication': {'key': 'content'}}}}");
    }

    private void play(String name, String policy) {
        String channel = prefix + name;
        // Pub/Sub would redeliver the early messages of afterCorrelation without a pause.
        int latePercent = policy.contains("afterCorrelation") ? 0 : 50;
        cluster.withChannel(
                channel,
                policy.replace('\'', '"'),
                EVENT,
                dice.node(),
                () -> pay(channel, latePercent, policy.contains("content")));
    }

    private void pay(String channel, int latePercent, boolean dropsCopies) {
        List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
        Map<String, String> instances = new HashMap<>();
        List<Payment> publications = new ArrayList<>();
        for (String order : orders) {
            if (!dice.percent(latePercent)) {
                instances.put(order, start(order));
            }
            AMOUNTS.forEach(
                    amount -> publications.addAll(Collections.nCopies(dice.between(2, 3), new Payment(order, amount))));
        }
        dice.shuffle(publications);

        for (Payment payment : publications) {
            cluster.server.publish(
                    channel,
                    Models.completion(payment.order(), payment.amount()),
                    Map.of(Message.NAME, payment.order()));
        }
        orders.forEach(order -> instances.computeIfAbsent(order, this::start));
        Cluster.await("each message to be acked, and delivered or parked")
                .until(() ->
                        cluster.server.stats(channel).unacked() == 0 && rows("STATE_ in ('OPEN', 'WAITING')") == 0);

        moveOrDeleteAllJobs(channel);

        long total = AMOUNTS.stream().mapToLong(Integer::longValue).sum();
        assertThat(instances.values())
                .as("the sums that were booked on " + channel)
                .map(instance -> cluster.node(0).engine.getRuntimeService().getVariable(instance, "paid"))
                .containsOnly(total);
        assertThat(rows("STATE_ = 'PARKED' and REASON_ = 'DUPLICATE_CONFLICT'"))
                .isEqualTo(dropsCopies ? 0 : publications.size() - ORDERS * AMOUNTS.size());
    }

    /** Does what a script does that knows nothing of Pub/Sub, and waits until the jobs are back. */
    private void moveOrDeleteAllJobs(String channel) {
        ManagementService management = cluster.node(dice.node()).engine.getManagementService();
        List<Job> jobs =
                management.createDeadLetterJobQuery().elementId(channel).list();
        for (Job job : jobs) {
            if (dice.percent(50)) {
                management.moveDeadLetterJobToExecutableJob(job.getId(), 3);
            } else {
                management.deleteDeadLetterJob(job.getId());
            }
        }
        Cluster.await("each parked message to have its job again")
                .until(() ->
                        management.createDeadLetterJobQuery().elementId(channel).count() == jobs.size());
    }

    private String start(String order) {
        return cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(PROCESS, Map.of("auftragId", order, "paid", 0L))
                .getId();
    }

    private long rows(String where) {
        return cluster.database.count("FLW_PUBSUB_INBOX", where);
    }
}
