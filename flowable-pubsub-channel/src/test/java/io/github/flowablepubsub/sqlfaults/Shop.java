package io.github.flowablepubsub.sqlfaults;

import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;

/**
 * A test application: one node on a {@code FailingDatabase}, with an order process that records its received messages
 * in a variable.
 */
final class Shop implements AutoCloseable {

    /** The ways in which the inbound channel can be set up. */
    enum Channel {
        AFTER_STORE,
        AFTER_CORRELATION,
        /** Acks after storing, and delivers to plain receive tasks. */
        LOOKUP
    }

    static final String SUBSCRIPTION = "orders-sub";

    final PubSubServer server = PubSubServer.start();
    final Database database = TestDatabase.H2.create();
    final InboxTable inbox = new InboxTable(database);
    final FailingDatabase failing = new FailingDatabase();
    final Ack ack;
    final Node node;

    /** The {@code text} fields of the messages for which the process step must fail once. */
    final Set<String> flaky = ConcurrentHashMap.newKeySet();

    Shop(Channel channel) {
        ack = channel == Channel.AFTER_CORRELATION ? Ack.AFTER_CORRELATION : Ack.AFTER_STORE;
        server.createTopic("dead-letters");
        server.createSubscription("dead-letters-sub", "dead-letters");
        server.createTopic("invoices");
        server.createSubscription("invoices-sub", "invoices");
        server.createTopic("orders");
        server.createSubscription(
                SUBSCRIPTION,
                "orders",
                SubscriptionOptions.ordered()
                        .withRetryPolicy(Duration.ofMillis(400))
                        .withDeadLetterTopic("dead-letters", 100));
        PubSubSettings settings = Node.settings(server.endpoint())
                .setSweepInterval(Duration.ofMillis(300))
                .setDatabasePatience(Duration.ofMillis(300));
        node = startNode(database, settings, engine -> {
            engine.setDataSource(failing.wrap(database.pool()));
            engine.setIdGenerator(new StrongUuidGenerator());
            Map<Object, Object> beans =
                    Map.of("record", (JavaDelegate) this::recordMessage, "lookup", (ReceiverLookup) this::find);
            engine.setBeans(beans);
            var events = new StandaloneEventRegistryEngineConfiguration();
            events.setBeans(beans);
            engine.setEventRegistryConfigurator(
                    new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
        });
        hurryJobs();
        deploy(channel == Channel.LOOKUP);
    }

    /** Starts one node at a time, because Flowable's Spring beans find their engine through static maps. */
    private static synchronized Node startNode(
            Database database, PubSubSettings settings, Consumer<ProcessEngineConfigurationImpl> more) {
        return Node.start(database, settings, more);
    }

    private static synchronized void closeNode(Node node) {
        node.close();
    }

    /**
     * Shortens the job executor's delays. By default, a job that a failure left locked is released only after an hour.
     */
    private void hurryJobs() {
        var engine = node.engine.getProcessEngineConfiguration();
        engine.setAsyncFailedJobWaitTime(1);
        var executor = engine.getAsyncExecutor();
        executor.shutdown();
        executor.setAsyncJobLockTimeInMillis(3000);
        executor.setTimerLockTimeInMillis(3000);
        executor.setResetExpiredJobsInterval(700);
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(700);
        executor.setDefaultTimerJobAcquireWaitTimeInMillis(700);
        executor.start();
    }

    private void deploy(boolean lookup) {
        String policy = """
                {"ack": "%s", "deduplication": {"key": "payload:text"} %s}"""
                .formatted(
                        ack == Ack.AFTER_STORE ? "afterStore" : "afterCorrelation",
                        ack == Ack.AFTER_STORE
                                ? """
                                , "retry": {"initialDelay": "PT0.05S", "maxDelay": "PT0.3S"},
                                "events": {"cancelled": {"buffer": {"timeToLive": "PT0.3S"}}}"""
                                : "");
        Map<String, String> files = new HashMap<>();
        Stream.of("paid", "packed", "shipped", "corrected", "closed", "cancelled", "invoiced")
                .forEach(event -> files.put(event + ".event", Models.event(event)));
        String receiver = lookup ? ", \"receiverDelegateExpression\": \"${lookup}\"" : "";
        files.put(
                "orders.channel",
                Models.channel("orders", SUBSCRIPTION, policy, "{\"jsonField\": \"type\"}", receiver));
        files.put("invoices.channel", Models.outbound("invoices", "{}"));
        node.deployEvents(files);

        Stream<String> waits = Stream.of("paid", "packed", "shipped", "corrected", "closed")
                .filter(event -> ack == Ack.AFTER_STORE || !event.equals("corrected"))
                .flatMap(event -> Stream.of(
                        lookup ? "<receiveTask id=\"" + event + "\"/>" : BillingLab.receive(event),
                        Models.service("after-" + event, "record")));
        Stream<String> end = Stream.of(Models.sendTask("send", "invoiced", "invoices", ""), Models.userTask("archive"));
        node.deployProcess(Models.chain("order", Stream.concat(waits, end).toArray(String[]::new)));
    }

    private Optional<Delivery> find(ReceivedMessage message) {
        RuntimeService runtime = node.engine.getRuntimeService();
        Map<String, Object> variables = Map.of("text", message.fields().get("text"));
        return Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("auftragId"), true)
                        .activityId(message.eventKey())
                        .singleResult())
                .map(waiting -> Delivery.toInstance(
                        waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId(), variables)));
    }

    private void recordMessage(DelegateExecution execution) {
        String text = (String) execution.getVariable("text");
        if (flaky.remove(text)) {
            throw new IllegalStateException("The step fails once");
        }
        execution.setVariable("received", execution.getVariable("received") + text + ";");
    }

    @Override
    public void close() {
        failing.begin(null, null);
        closeNode(node);
        server.close();
        database.update("drop all objects");
    }
}
