package io.github.flowablepubsub.lab;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.server.SubscriptionStats;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.awaitility.core.ConditionFactory;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * A test fixture with one node, a pool of ten database connections, and an order process. Each order waits for the
 * event {@code paid} and then for {@code shipped}. After each event it runs the billing step, a service task that a
 * test can block or make fail.
 */
public final class BillingLab implements AutoCloseable {

    public static final String DIRECT = "{'ack': 'afterCorrelation'}";
    public static final String DEAD_LETTERS = "dead-letters";

    public final PubSubServer server = PubSubServer.start();
    public final Database database = TestDatabase.H2.create();
    public final InboxTable inbox = new InboxTable(database);
    public final LogLines log = new LogLines();
    public final Node node;
    public final PubSubInboxService operator;

    /** The order id and message text of each billing step that has finished. */
    public final List<String> billed = new CopyOnWriteArrayList<>();

    private final Map<String, Consumer<DelegateExecution>> stepsByPrefix = new ConcurrentHashMap<>();
    private final List<Gate> gates = new CopyOnWriteArrayList<>();

    /** Blocks the billing steps that call {@code pass()} until the test opens the gate. */
    public static final class Gate {
        private final CountDownLatch latch = new CountDownLatch(1);
        private final AtomicInteger arrivals = new AtomicInteger();

        public void pass() {
            arrivals.incrementAndGet();
            Uninterruptibles.awaitUninterruptibly(latch);
        }

        public int arrivals() {
            return arrivals.get();
        }

        /**
         * Waits until at least {@code atLeast} billing steps have reached the gate, and their number has stopped
         * growing.
         */
        public void awaitArrivals(int atLeast) {
            AtomicInteger seen = new AtomicInteger(-1);
            soon().during(Duration.ofMillis(700))
                    .until(() -> seen.getAndSet(arrivals()) == arrivals() && arrivals() >= atLeast);
        }

        public void open() {
            latch.countDown();
        }
    }

    public BillingLab() {
        this(settings -> settings);
    }

    public BillingLab(UnaryOperator<PubSubSettings> settings) {
        PooledDataSource pool = database.pool();
        pool.setPoolMaximumActiveConnections(10);
        node = Node.start(database, settings.apply(Node.settings(server.endpoint())), engine -> {
            engine.setDataSource(pool);
            engine.setIdGenerator(new StrongUuidGenerator());
            engine.setBeans(Map.of("billing", (JavaDelegate) this::bill));
        });
        operator = node.pubsub.inbox();
        node.deployEvents(Map.of("paid.event", Models.event("paid"), "shipped.event", Models.event("shipped")));
        node.deployProcess(Models.chain(
                "order",
                receive("paid"),
                Models.service("billPayment", "billing"),
                receive("shipped"),
                Models.service("billShipment", "billing")));
        server.createTopic(DEAD_LETTERS);
    }

    /**
     * Returns the XML of a catch event that waits for the given event, and copies the event's field {@code text} to a
     * variable of the same name.
     */
    public static String receive(String event) {
        return Models.catchEvent(event, event)
                .replace(
                        "</extensionElements>",
                        "<flowable:eventOutParameter source=\"text\" target=\"text\"/></extensionElements>");
    }

    private void bill(DelegateExecution execution) {
        String order = execution.getVariable("auftragId").toString();
        stepsByPrefix.forEach((prefix, step) -> {
            if (order.startsWith(prefix)) {
                step.accept(execution);
            }
        });
        billed.add(order + " " + execution.getVariable("text"));
    }

    /** Sets an action that the billing step runs for orders whose id starts with the prefix. */
    public void onStep(String prefix, Consumer<DelegateExecution> step) {
        stepsByPrefix.put(prefix, step);
    }

    /** Returns a new, closed gate. Closing this fixture opens the gate if the test has not done so. */
    public Gate gate() {
        Gate gate = new Gate();
        gates.add(gate);
        return gate;
    }

    /** Blocks the billing step of orders whose id starts with the prefix, until the returned gate is opened. */
    public Gate block(String prefix) {
        Gate gate = gate();
        onStep(prefix, execution -> gate.pass());
        return gate;
    }

    public ChannelId channel(String key, String policy) {
        return channel(key, policy, "{}");
    }

    public ChannelId channel(String key, String policy, String consumer) {
        return channel(key, policy, consumer, SubscriptionOptions.DEFAULT);
    }

    /**
     * Creates a topic and a channel named {@code key}, and the Pub/Sub subscription {@code key + "-sub"}. The JSON in
     * {@code policy} and {@code consumer} may use single quotes.
     */
    public ChannelId channel(String key, String policy, String consumer, SubscriptionOptions options) {
        server.createTopic(key);
        server.createSubscription(key + "-sub", key, options);
        deploy(key, policy, consumer);
        soon().until(() -> server.stats(key + "-sub").streamsOpened() > 0);
        return new ChannelId(key, "");
    }

    public void deploy(String key, String policy, String consumer) {
        String file = Models.channel(key, key + "-sub", policy, "{'jsonField': 'type'}", ", 'consumer': " + consumer);
        node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
    }

    public void start(String order) {
        node.engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", order));
    }

    public static String body(String event, String order, String text) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"%s\"}".formatted(event, order, text);
    }

    public String publish(String topic, String event, String order) {
        return server.publish(topic, body(event, order, event));
    }

    /**
     * Starts order instances, and publishes a payment for each, with {@code padding} spaces appended to the body.
     * Returns the message ids.
     */
    public List<String> payOrders(String topic, String prefix, int orders, int padding) {
        IntStream.range(0, orders).forEach(i -> start(prefix + i));
        return IntStream.range(0, orders)
                .mapToObj(i -> server.publish(topic, body("paid", prefix + i, "paid") + " ".repeat(padding)))
                .toList();
    }

    /** Waits until a message is in this state. */
    public InboxMessage message(String messageId, String state) {
        return operator.get(inbox.messageInState(messageId, state).id()).orElseThrow();
    }

    public long done(String channel) {
        return database.count("FLW_PUBSUB_INBOX", "STATE_ = 'DONE' and CHANNEL_KEY_ = '" + channel + "'");
    }

    public SubscriptionStats stats(String channel) {
        return server.stats(channel + "-sub");
    }

    public static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(30));
    }

    @Override
    public void close() {
        gates.forEach(Gate::open);
        node.close();
        server.close();
        log.close();
    }
}
