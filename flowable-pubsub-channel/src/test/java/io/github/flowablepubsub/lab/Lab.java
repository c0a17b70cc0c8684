package io.github.flowablepubsub.lab;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;

/**
 * A test fixture with a Pub/Sub server, a database and a node. The tests of a class share one fixture, so each test
 * uses its own channel, process and correlation keys.
 */
public final class Lab implements AutoCloseable {

    /** The default event key detection of {@link #channel}: every message is an {@code orderCompleted}. */
    public static final String FIXED = "{\"fixedValue\": \"orderCompleted\"}";

    public final PubSubServer server = PubSubServer.start();
    public final Database database;
    public final InboxTable inbox;
    public final Node node;

    private final Map<Object, Object> beans;
    private final UnaryOperator<PubSubSettings> moreSettings;
    private final Consumer<ProcessEngineConfigurationImpl> moreConfiguration;

    private Lab(
            Database database,
            Map<Object, Object> beans,
            UnaryOperator<PubSubSettings> moreSettings,
            Consumer<ProcessEngineConfigurationImpl> moreConfiguration) {
        this.moreConfiguration = moreConfiguration;
        this.database = database;
        this.beans = beans;
        this.moreSettings = moreSettings;
        this.inbox = new InboxTable(database);
        this.node = anotherNode();
        node.deployEvents(Map.of("e.event", Models.EVENT));
    }

    public static Lab start(TestDatabase kind) {
        return start(kind, Map.of());
    }

    /** Starts a lab with these beans for the delegate expressions of processes and channels. */
    public static Lab start(TestDatabase kind, Map<Object, Object> beans) {
        return start(kind.create(), beans);
    }

    public static Lab start(Database database, Map<Object, Object> beans) {
        return start(database, beans, settings -> settings);
    }

    public static Lab start(Database database, Map<Object, Object> beans, UnaryOperator<PubSubSettings> moreSettings) {
        return start(database, beans, moreSettings, engine -> {});
    }

    public static Lab start(
            Database database,
            Map<Object, Object> beans,
            UnaryOperator<PubSubSettings> moreSettings,
            Consumer<ProcessEngineConfigurationImpl> moreConfiguration) {
        return new Lab(database, beans, moreSettings, moreConfiguration);
    }

    /** Starts another node on the same server and database. The caller closes it before the lab. */
    public Node anotherNode() {
        return anotherNode(4);
    }

    /** Starts another node with this number of relay threads. */
    public Node anotherNode(int threads) {
        PubSubSettings settings = Node.settings(server.endpoint()).setSweepInterval(Duration.ofMillis(200));
        return Node.start(database, moreSettings.apply(settings).setRelayThreads(threads), this::configureBeans);
    }

    /** Each engine gets its own copy of the bean map. */
    private void configureBeans(ProcessEngineConfigurationImpl configuration) {
        EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
        events.setBeans(new HashMap<>(beans));
        configuration.setBeans(new HashMap<>(beans));
        configuration.setEventRegistryConfigurator(
                new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
        moreConfiguration.accept(configuration);
    }

    /** Creates a topic and a channel named {@code key}, and the Pub/Sub subscription {@code key + "-sub"}. */
    public Lab channel(String key, String policy) {
        return channel(key, policy, FIXED);
    }

    public Lab channel(String key, String policy, String keyDetection) {
        return channel(key, policy, keyDetection, SubscriptionOptions.DEFAULT);
    }

    public Lab channel(String key, String policy, String keyDetection, SubscriptionOptions options) {
        return channel(key, policy, keyDetection, options, "");
    }

    /**
     * Creates a channel that delivers the BPMN message {@link Models#MESSAGE} to instances of the given process. The
     * channel correlates by the process variable {@code auftragId}.
     */
    public Lab messageChannel(String key, String process, String policy) {
        return messageChannel(key, process, "auftragId", policy, FIXED);
    }

    public Lab messageChannel(String key, String process, String variable, String policy, String keyDetection) {
        String correlation =
                """
                , "correlation": {"messageName": "%s", "processDefinitionKey": "%s", "variable": "%s"}
                """
                        .formatted(Models.MESSAGE, process, variable);
        return channel(key, policy, keyDetection, SubscriptionOptions.DEFAULT, correlation);
    }

    /** Creates a channel whose look-up is the bean that is named like the channel. */
    public Lab lookupChannel(String key, String keyDetection) {
        String lookup = ", \"receiverDelegateExpression\": \"${" + key + "}\"";
        return channel(key, "{}", keyDetection, SubscriptionOptions.DEFAULT, lookup);
    }

    private Lab channel(String key, String policy, String keyDetection, SubscriptionOptions options, String more) {
        server.createTopic(key);
        server.createSubscription(key + "-sub", key, options);
        node.deployEvents(Map.of(key + ".channel", Models.channel(key, key + "-sub", policy, keyDetection, more)));
        return this;
    }

    /** Deploys a process that waits for {@link Models#MESSAGE}, and then at a user task. */
    public Lab deployMessageReceiver(String key) {
        return deployWithMessage(key, Models.chainOf(Models.catchMessage("wait"), Models.userTask("afterwards")));
    }

    /**
     * Deploys a process with the given XML elements, which may use {@code messageRef="m"} to refer to
     * {@link Models#MESSAGE}.
     */
    public Lab deployWithMessage(String key, String content) {
        node.deployProcess(Models.withMessage(key, content));
        return this;
    }

    public String publish(String topic, String body) {
        return publish(topic, ByteString.copyFromUtf8(body), Map.of());
    }

    public String publish(String topic, ByteString body, Map<String, String> attributes) {
        return server.publish(topic, body, attributes, "");
    }

    /** Publishes a separate event, even if an earlier one has the same body. */
    public String publishNew(String topic, String body) {
        return server.publish(topic, body, Models.newEvent());
    }

    /** Publishes a new {@code orderCompleted} event, and waits until the message's inbox row is in the given state. */
    public InboxTable.Row complete(String topic, String auftragId, String state) {
        return inbox.messageInState(publishNew(topic, Models.completion(auftragId, 7)), state);
    }

    /** Waits until the message is delivered, and checks that no rows for it remain in {@code FLW_PUBSUB_MATCH_KEY}. */
    public InboxTable.Row done(InboxTable.Row row) {
        InboxTable.Row done = inbox.messageInState(row.messageId(), "DONE");
        if (database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + row.id()) != 0) {
            throw new AssertionError("Match keys are left of " + done);
        }
        return done;
    }

    /** Starts a process instance with the order id in the variable {@code auftragId}, and returns the instance id. */
    public String startOrder(String processKey, String auftragId) {
        return startProcess(processKey, Map.of("auftragId", auftragId));
    }

    public String startProcess(String processKey, Map<String, Object> variables) {
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(processKey, variables)
                .getId();
    }

    public Object variable(String instance, String name) {
        return Objects.requireNonNull(node.engine.getRuntimeService().getVariable(instance, name), name);
    }

    /** Counts the open user tasks of a process instance. */
    public long tasks(String processInstanceId) {
        return node.engine
                .getTaskService()
                .createTaskQuery()
                .processInstanceId(processInstanceId)
                .count();
    }

    /** Counts the open user tasks of all instances of the given process. */
    public long tasksOf(String processKey) {
        return node.engine
                .getTaskService()
                .createTaskQuery()
                .processDefinitionKey(processKey)
                .count();
    }

    public static void eventually(String what, Callable<Boolean> condition) {
        await(what)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    @Override
    public void close() {
        node.close();
        server.close();
    }
}
