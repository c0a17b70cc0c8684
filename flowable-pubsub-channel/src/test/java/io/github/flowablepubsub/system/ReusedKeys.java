package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.TaskService;

/**
 * Lets customers pay their first instance several times, and then return with a payment of their own, on either node.
 * Checks that no surplus payment is booked until an operator retries it, or unless the channel is a queue. Also
 * checks that a payment for an ended instance becomes a leftover at its alert.
 */
final class ReusedKeys {
    private static final String EVENT = "planPaid";
    private static final String PROCESS = "plan";
    private static final int CUSTOMERS = 20;

    private final Cluster cluster;
    private final Dice dice;
    private final String prefix;

    ReusedKeys(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.prefix = History.prefix(seed);
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of(EVENT + ".event", Models.event(EVENT)));
        String check = "<userTask id=\"check\" flowable:skipExpression=\"${!checked}\"/>";
        node.deployProcess(Models.chain(PROCESS, check, Models.catchEvent("wait", EVENT), Models.userTask("booked")));
    }

    void play() {
        cluster.withChannel(prefix + "plans", "{}", EVENT, dice.node(), () -> parkLeftovers(prefix + "plans"));
        String queue = "{\"events\": {\"" + EVENT + "\": {\"parking\": {\"onLeftover\": \"deliver\"}}}}";
        cluster.withChannel(prefix + "queue", queue, EVENT, dice.node(), () -> workOffQueue(prefix + "queue"));
        String late = "{\"buffer\": {\"alarmAfter\": \"PT0.05S\"}, \"parking\": {\"onLeftover\": \"discard\"}}";
        cluster.withChannel(prefix + "late", late, EVENT, dice.node(), () -> discardLateMessages(prefix + "late"));
    }

    private void parkLeftovers(String channel) {
        List<String> customers = payTwice(channel);
        // Every other instance waits at once. The rest begin to wait while their own payment is on its way.
        List<Runnable> steps = new ArrayList<>();
        for (int i = 0; i < CUSTOMERS; i++) {
            String key = customers.get(i);
            boolean checked = i % 2 == 0;
            String instance = start(key, checked);
            steps.add(() -> publish(channel, key));
            if (checked) {
                steps.add(() -> completeTask(instance));
            }
        }
        dice.shuffle(steps);
        steps.forEach(Runnable::run);
        awaitRows("REASON_ = 'LEFTOVER' and STATE_ = 'PARKED'", CUSTOMERS);
        awaitRows("STATE_ = 'DONE'", 2 * CUSTOMERS);

        PubSubInboxService operator = cluster.node(dice.node()).pubsub.inbox();
        InboxFilter parked = InboxFilter.PARKED.withChannel(channel);
        assertThat(operator.retryAll(parked, "operator").done()).isZero();
        awaitRows("STATE_ = 'DONE'", 2 * CUSTOMERS);
        assertBookings(2 * CUSTOMERS);

        // The surplus payments turn out to be meant for each customer's third instance.
        customers.forEach(this::start);
        Cluster.await("the leftovers to be retried").until(() -> {
            // Each key has a later payment, so a retry by filter leaves the leftovers out as possible copies.
            InboxFilter leftovers = parked.withReason(Reason.LEFTOVER);
            List<Long> leftOut = operator.retryAll(leftovers, "operator").leftOut();
            if (!leftOut.isEmpty()) {
                operator.retrySelected(leftovers, leftOut, null, "operator", "separate payments");
            }
            return cluster.database.rows("PARKED") == 0;
        });
        awaitRows("STATE_ = 'DONE'", 3 * CUSTOMERS);
        assertBookings(3 * CUSTOMERS);
    }

    private void discardLateMessages(String channel) {
        List<String> customers = Stream.generate(dice::newKey).limit(CUSTOMERS).toList();
        List<String> instances =
                customers.stream().map(key -> start(key, /* checked= */ false)).toList();
        customers.forEach(key -> publish(channel, key));
        awaitRows("STATE_ = 'DONE'", CUSTOMERS);
        instances.forEach(this::completeTask);

        // Nobody returns before the alert. The last key is new, so its payment is early.
        customers.forEach(key -> publish(channel, key));
        String newcomer = dice.newKey();
        publish(channel, newcomer);
        awaitRows("STATE_ = 'DISCARDED' and REASON_ = 'LEFTOVER'", CUSTOMERS);
        awaitRows("STATE_ = 'WAITING' and ALARMED_AT_ is not null", 1);

        customers.forEach(this::start);
        start(newcomer);
        awaitRows("STATE_ = 'DONE'", CUSTOMERS + 1);
        assertBookings(1);
    }

    private void workOffQueue(String channel) {
        payTwice(channel).forEach(this::start);

        awaitRows("STATE_ = 'DONE'", 2 * CUSTOMERS);
        assertBookings(2 * CUSTOMERS);
    }

    /** Returns the keys of new customers, each with one booked and one buffered payment. */
    private List<String> payTwice(String channel) {
        List<String> customers = Stream.generate(dice::newKey).limit(CUSTOMERS).toList();
        for (String key : customers) {
            List<Runnable> steps = new ArrayList<>(
                    List.<Runnable>of(() -> start(key), () -> publish(channel, key), () -> publish(channel, key)));
            dice.shuffle(steps);
            steps.forEach(Runnable::run);
        }
        awaitRows("STATE_ = 'DONE'", CUSTOMERS);
        awaitRows("STATE_ = 'WAITING' and REASON_ = 'NO_MATCH'", CUSTOMERS);
        return customers;
    }

    private void assertBookings(int expected) {
        assertThat(cluster.database.strings("select PROC_INST_ID_ from ACT_RU_TASK where TASK_DEF_KEY_ = 'booked'"))
                .hasSize(expected)
                .doesNotHaveDuplicates();
    }

    private void awaitRows(String where, int rows) {
        Cluster.await(rows + " rows with " + where)
                .until(() -> cluster.database.count("FLW_PUBSUB_INBOX", where) == rows);
    }

    private void start(String key) {
        start(key, /* checked= */ false);
    }

    private String start(String key, boolean checked) {
        return cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(
                        PROCESS,
                        Map.of("auftragId", key, "checked", checked, "_FLOWABLE_SKIP_EXPRESSION_ENABLED", true))
                .getId();
    }

    private void completeTask(String instance) {
        TaskService tasks = cluster.node(dice.node()).engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }

    private void publish(String channel, String key) {
        String name = dice.newMessageName();
        cluster.server.publish(
                channel, "{\"auftragId\": \"" + key + "\", \"text\": \"" + name + "\"}", Map.of(Message.NAME, name));
    }
}
