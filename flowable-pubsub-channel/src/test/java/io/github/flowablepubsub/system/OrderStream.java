package io.github.flowablepubsub.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.ProcessInstance;

/**
 * Checks that a steady stream of new orders starves neither a broadcast nor a batch of messages (see
 * {@link FairnessInvariant}). Each order's instance starts, listens for the broadcast, and runs one service task.
 * Whenever an order's message is delivered, the test adds a new order.
 */
final class OrderStream {

    private static final String BILL = "bill";
    private static final String NEWS = "news";
    private static final String CANCEL = "cancel";

    /** Longer than the maximum delay before a node retries an instance that the other node had locked. */
    private static final Duration LONGEST_POLL = Duration.ofMillis(4500);

    /**
     * Each time a message has been overtaken this often, the test sleeps for {@link #LONGEST_POLL}. Otherwise a fast
     * machine would deliver many more orders while the message waits for its retry.
     */
    private static final int OVERTAKEN_PER_POLL = 20;

    private final Cluster cluster;

    private final Dice dice;
    private final String channel;
    private int orders;

    OrderStream(Cluster cluster, long seed) {
        this.cluster = cluster;

        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "stream";
    }

    static void deployModels(Node node) {
        node.deployEvents(Map.of("bill.event", Models.event(BILL), "news.event", Models.event(NEWS)));
        String bill = "<receiveTask id=\"bill\">" + Models.eventOf(BILL) + "</receiveTask>";
        String news =
                "<receiveTask id=\"news\">" + Models.eventOf(NEWS).replace("${auftragId}", NEWS) + "</receiveTask>";
        String step = Models.service("step", StepGate.BEAN);
        node.deployProcess(Models.chain("order", bill, step));
        node.deployProcess(Models.chain("audit", bill));
        String cancel = "<boundaryEvent id=\"cancel\" attachedToRef=\"bill\">"
                + Models.eventOf(NEWS).replace("${auftragId}", CANCEL) + "</boundaryEvent>";
        node.deployProcess(Models.definitions(
                "cancellableOrder",
                Models.chainOf(bill, Models.userTask("invoice"))
                        + cancel
                        + Models.userTask("refund")
                        + Models.flow("cancel", "refund")));
        String cancelParcel = "<receiveTask id=\"recalled\">"
                + Models.eventOf(NEWS).replace("${auftragId}", CANCEL) + "</receiveTask>";
        node.deployProcess(Models.chain("parcel", cancelParcel, Models.userTask("recall")));
        node.deployProcess(
                Models.chain(
                        "shipment",
                        """
                <callActivity id="parcels" calledElement="parcel">
                  <multiInstanceLoopCharacteristics><loopCardinality>${parcels}</loopCardinality></multiInstanceLoopCharacteristics>
                </callActivity>
                """));
        node.deployProcess(Models.definitions(
                "listeningOrder",
                "<startEvent id=\"start\"/>" + bill + step + news + Models.flow("start", "bill")
                        + Models.flow("bill", "step") + Models.flow("start", "news")));
        node.deployProcess(
                Models.chain(
                        "batch",
                        """
                <callActivity id="children" calledElement="order">
                  <extensionElements><flowable:in source="child" target="auftragId"/></extensionElements>
                  <multiInstanceLoopCharacteristics flowable:collection="${children}" flowable:elementVariable="child"/>
                </callActivity>
                """));
    }

    void play() {

        cluster.server.createTopic(channel);
        cluster.server.createSubscription(channel, channel);
        String consumer = ", \"consumer\": {\"maxConcurrentDeliveries\": 3}";
        String policy =
                """
                {"deduplication": {"key": "attribute:%s"}, "events": {"news": {"cardinality": "all"}}}
                """
                        .formatted(Message.NAME);
        cluster.deploy(
                Map.of(channel, Models.channel(channel, channel, policy, "{\"jsonField\": \"type\"}", consumer)),
                dice.node());
        try {
            playBroadcast();
            playBatch();
            playEnteredBroadcast();
            playCancelledShipment();
        } finally {
            cluster.gate.open();
        }
        cluster.undeployChannels();
        cluster.server.deleteSubscription(channel);
        cluster.server.deleteTopic(channel);
        cluster.clear(List.of());
    }

    /**
     * Sends a broadcast while all its receivers are busy: there are enough workers to run each order's step at once.
     */
    private void playBroadcast() {
        Round round = new Round("listeningOrder", dice.between(3, 4));
        round.addOrders();
        round.publish(NEWS, NEWS, NEWS);
        round.deliverUntilDone(List.of(NEWS));
    }

    /**
     * Sends one message to each child instance of a parent process, while other orders outnumber the worker threads.
     * Some of the children's messages also go to a second process.
     */
    private void playBatch() {
        Round round = new Round("order", dice.between(35, 40));
        List<String> children = IntStream.range(0, dice.between(15, 20))
                .mapToObj(i -> "child" + i)
                .toList();
        cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionKey("batch")
                .variable("children", new ArrayList<>(children))
                .start();
        children.stream().filter(child -> dice.percent(50)).forEach(child -> start("audit", child));
        children.forEach(child -> round.publish(BILL, child, "batch"));
        round.deliverUntilDone(children);
    }

    /**
     * An operator manually enters the cancellation broadcast for one order, although all orders wait for that
     * broadcast. Checks that only the chosen order is cancelled, and that the other orders are billed.
     */
    private void playEnteredBroadcast() {
        List<String> keys = IntStream.range(0, dice.between(3, 6))
                .mapToObj(i -> "order" + ++orders)
                .toList();
        List<String> instances =
                keys.stream().map(key -> start("cancellableOrder", key)).toList();

        MessageDraft draft = enterCancellation(instances.get(0), CANCEL);

        assertThat(tasks("refund")).as("cancelled orders").isOne();
        keys.stream().skip(1).forEach(key -> publish(BILL, key));
        await("the others to be billed", () -> tasks("invoice") == keys.size() - 1);
        playRealBroadcast(draft.body());
    }

    /**
     * An operator enters the cancellation at one parcel of a shipment, whose parcels are called processes. Checks that
     * all its parcels are recalled, also more than one batch of receivers, and none of another shipment.
     */
    private void playCancelledShipment() {
        int parcels = dice.between(2, 25);
        RuntimeService runtime = cluster.node(dice.node()).engine.getRuntimeService();
        String other = runtime.startProcessInstanceByKey("shipment", Map.of("parcels", 2))
                .getId();
        String shipment = runtime.startProcessInstanceByKey("shipment", Map.of("parcels", parcels))
                .getId();
        List<ProcessInstance> called = runtime.createProcessInstanceQuery()
                .superProcessInstanceId(shipment)
                .list();

        enterCancellation(called.get(dice.between(0, parcels - 1)).getId(), "shipment");

        assertThat(tasks("recall")).as("recalled parcels").isEqualTo(parcels);
        List.of(shipment, other).forEach(instance -> runtime.deleteProcessInstance(instance, "played"));
    }

    /** Enters the cancellation at an instance's wait for it, and waits for the delivery. */
    private MessageDraft enterCancellation(String instance, String deduplicationKey) {
        Node node = cluster.node(dice.node());
        String wait = node.engine
                .getRuntimeService()
                .createEventSubscriptionQuery()
                .processInstanceId(instance)
                .eventType(NEWS)
                .singleResult()
                .getId();
        PubSubInboxService inbox = node.pubsub.inbox();
        MessageDraft draft =
                inbox.draft(instance, wait, null, Map.of("auftragId", CANCEL)).orElseThrow();

        assertThat(inbox.enter(
                        draft.channel(),
                        draft.id(),
                        draft.body().getBytes(UTF_8),
                        Map.of(Message.NAME, deduplicationKey),
                        Operator.ACTOR,
                        Operator.WHY))
                .isInstanceOf(RepairResult.Done.class);
        await("the entry to be delivered", () -> count("STATE_ <> 'DONE'") == 0);
        return draft;
    }

    /**
     * Publishes the real broadcast, with the body and deduplication key of the manually entered message. The broadcast
     * must be parked instead of dropped as a duplicate, because another order still needs it.
     */
    private void playRealBroadcast(String body) {
        start("cancellableOrder", "order" + ++orders);
        cluster.server.publish(channel, body, Map.of(Message.NAME, CANCEL));
        await("the real broadcast to park", () -> count("STATE_ = 'PARKED'") == 1);
        assertThat(tasks("refund")).as("cancelled orders").isOne();

        PubSubInboxService inbox = cluster.node(dice.node()).pubsub.inbox();
        long parked = new InboxTable(cluster.database)
                .rows("STATE_ = 'PARKED'")
                .get(0)
                .id();
        inbox.retry(inbox.get(parked).orElseThrow().seen(), Operator.ACTOR);

        await("the retry to be delivered", () -> count("STATE_ <> 'DONE'") == 0);
        assertThat(tasks("refund")).as("cancelled orders").isEqualTo(2);
    }

    private long tasks(String activity) {
        return cluster.database.count("ACT_RU_TASK", "TASK_DEF_KEY_ = '" + activity + "'");
    }

    /** One phase of the test, with a fixed process and a fixed number of undelivered orders. */
    private final class Round {
        private final String process;
        private final int queueLength;
        private final FairnessInvariant fairness;

        Round(String process, int queueLength) {
            this.process = process;
            this.queueLength = queueLength;
            this.fairness = new FairnessInvariant(queueLength);
            cluster.gate.close();
        }

        void publish(String event, String key, String instance) {
            OrderStream.this.publish(event, key);
            fairness.stored(key, instance);
        }

        /**
         * Adds orders until {@code queueLength} are undelivered. Then waits until all messages are stored and every
         * relay worker is idle or blocked in a process step.
         */
        void addOrders() {
            long queued = fairness.undelivered().stream()
                    .filter(key -> key.startsWith("order"))
                    .count();
            for (long i = queued; i < queueLength; i++) {
                String order = "order" + ++orders;
                start(process, order);
                publish(BILL, order, order);
            }

            await(
                    "a running step, and the relays to be at rest",
                    () -> count("1 = 1") == cluster.server.published(channel).size()
                            && cluster.gate.relaysAreAtRest()
                            && !cluster.gate.keys().isEmpty());
        }

        void deliverUntilDone(List<String> keys) {
            int nextPause = OVERTAKEN_PER_POLL;
            while (!Collections.disjoint(fairness.undelivered(), keys)) {
                if (keys.stream().mapToInt(fairness::timesOvertaken).max().orElseThrow() >= nextPause) {
                    Uninterruptibles.sleepUninterruptibly(LONGEST_POLL);
                    nextPause += OVERTAKEN_PER_POLL;
                }
                addOrders();
                List<String> running = cluster.gate.keys();
                // The broadcast runs no process step, so its delivery is detected by its inbox row.
                if (keys.contains(NEWS) && count("EVENT_KEY_ = 'news' and STATE_ = 'DONE'") == 1) {
                    fairness.delivered(NEWS, running);
                }
                fairness.delivered(running.get(0), running);
                cluster.gate.endOldest();
            }

            cluster.gate.open();
            await("the rest to be delivered", () -> count("STATE_ <> 'DONE'") == 0);
        }
    }

    private void publish(String event, String key) {
        cluster.server.publish(
                channel, "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, key), Map.of(Message.NAME, key));
    }

    private String start(String process, String key) {
        return cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, Map.of("auftragId", key))
                .getId();
    }

    private long count(String rows) {
        return cluster.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = '" + channel + "' and " + rows);
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Observer.TIMEOUT.multipliedBy(2))
                .until(condition);
    }
}
