package io.github.flowablepubsub.system;

import com.google.common.collect.Iterables;
import com.google.pubsub.v1.Encoding;
import io.github.flowablepubsub.engine.FastHeartbeat;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Host;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.flowable.job.service.impl.asyncexecutor.AsyncJobExecutorConfiguration;

/**
 * A Pub/Sub server, a database, and two nodes with the processes of {@link Receiver}. Each {@link History} deploys its
 * own channels.
 */
final class Cluster implements AutoCloseable {
    static final int NODES = 2;
    static final int MESSAGE_MEMORY = 4_000_000;
    static final Duration SWEEP_INTERVAL = Duration.ofMillis(200);
    private static final Duration JOB_LOCK_TIME = Duration.ofSeconds(20);

    /** The old version from which a history migrates an order has its own process id, and waits for the same events. */
    private static final List<String> SHARED_WAITS = Stream.of(Receiver.values())
            .flatMap(receiver -> receiver.events().stream())
            .map(event -> "WAIT_TAKES_MESSAGES:" + event)
            .toList();

    final FaultyPubSub pubSub = new FaultyPubSub();
    final PubSubServer server = pubSub.server;
    final Database database;
    final DeliveryLedger ledger;
    final Application application = new Application();
    final StepGate gate = new StepGate();
    final Outbox outbox;
    final Deployments deployments;

    private final Duration sweepInterval;
    private final boolean defaultLockTimes;
    private final Map<Node, CountingPool> killed = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<CountingPool> pools = new ArrayList<>();
    private final List<String> channelDeployments = new ArrayList<>();

    Cluster(Database database, Duration sweepInterval) {
        this(database, sweepInterval, /* defaultLockTimes= */ false);
    }

    /** @param defaultLockTimes whether jobs are locked for an hour. A killed node then counts as silent within seconds */
    Cluster(Database database, Duration sweepInterval, boolean defaultLockTimes) {
        this.defaultLockTimes = defaultLockTimes;
        this.sweepInterval = sweepInterval;
        this.database = database;
        this.ledger = new DeliveryLedger(database);
        for (int i = 0; i < NODES; i++) {
            pools.add(new CountingPool(database));
            nodes.add(startEngine(pools.get(i)));
        }
        deployments = new Deployments(node(0));

        outbox = new Outbox(pubSub, node(0));
    }

    private Node startEngine(CountingPool pool) {
        PubSubSettings settings = Node.settings(server.endpoint())
                .setModelCheckMode(ModelCheckMode.REFUSE)
                .setModelCheckIgnore(SHARED_WAITS)
                .setSweepInterval(sweepInterval)
                .setStopTimeout(Duration.ofMillis(300))
                .setMaxMessageMemory(MESSAGE_MEMORY)
                .setStoreHooks(List.of(application));
        return Node.start(database, defaultLockTimes ? FastHeartbeat.with(settings) : settings, engine -> {
            engine.setDataSource(pool);
            EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
            events.setFallbackToDefaultTenant(true);
            Map<Object, Object> beans = Map.of(
                    LookupModel.BEAN,
                    new LookupModel(application),
                    Receiver.STEP_BEAN,
                    application,
                    StepGate.BEAN,
                    gate,
                    Host.KEEP_EXECUTOR_CONFIGURATION,
                    true);
            events.setBeans(beans);
            engine.setFallbackToDefaultTenant(true);
            engine.setEventRegistryConfigurator(
                    new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
            engine.setBeans(beans);
            // The default generator takes a second connection in the middle of a transaction, which a full pool can't
            // give.
            engine.setIdGenerator(new StrongUuidGenerator());
            // Allow a job only two attempts. If an outage wrongly uses up attempts, the job that sends an event then
            // soon becomes a dead-letter job.
            engine.setAsyncExecutorNumberOfRetries(2);
            engine.setAsyncFailedJobWaitTime(0);
            engine.setJobProcessors(List.of(job -> outbox.beforeJob(job)));
            AsyncJobExecutorConfiguration jobs = engine.getAsyncExecutorConfiguration();
            jobs.setDefaultTimerJobAcquireWaitTime(SWEEP_INTERVAL.multipliedBy(2));
            jobs.setDefaultAsyncJobAcquireWaitTime(SWEEP_INTERVAL.multipliedBy(2));
            if (!defaultLockTimes) {
                // Job locks expire early, because a closed engine may leave a job locked.
                jobs.setTimerLockTime(JOB_LOCK_TIME);
                jobs.setAsyncJobLockTime(JOB_LOCK_TIME);
                jobs.setResetExpiredJobsInterval(Duration.ofSeconds(5));
            }
            engine.setHistoryLevel(HistoryLevel.NONE);
        });
    }

    Node node(int index) {
        return nodes.get(index);
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    List<CountingPool> pools() {
        return List.copyOf(pools);
    }

    /** Returns the element ids of an instance's open user tasks. */
    List<String> tasks(String instance) {
        return database.strings("select TASK_DEF_KEY_ from ACT_RU_TASK where PROC_INST_ID_ = '" + instance + "'");
    }

    void replaceEngine(int index) {
        node(index).close();
        pools.get(index).closeConnections();
        pools.set(index, new CountingPool(database));
        nodes.set(index, startEngine(pools.get(index)));
    }

    /** Cuts the node with this lock owner off for good, without a shutdown of its engine, and starts a new node. */
    void killAndReplace(String lockOwner) {
        int index = Iterables.indexOf(
                nodes,
                node -> lockOwner.equals(node.engine
                        .getProcessEngineConfiguration()
                        .getAsyncExecutor()
                        .getLockOwner()));
        pools.get(index).plug.pull();
        node(index).pubsub.stop();
        killed.put(node(index), pools.get(index));
        pools.set(index, new CountingPool(database));
        nodes.set(index, startEngine(pools.get(index)));
    }

    /** Ends the threads that the killed nodes have left in this JVM. */
    void closeKilled() {
        killed.forEach((node, pool) -> {
            pool.plug.plugIn();
            node.close();
            pool.closeConnections();
        });
        killed.clear();
    }

    void createSubscription(ChannelSpec channel) {
        if (channel.hasSchema()) {
            SchemaOutage.commitRevision(server, channel);
            server.createTopic(channel.key(), channel.key(), Encoding.JSON);
        } else {
            server.createTopic(channel.key());
        }
        server.createTopic(channel.deadLetterTopicName());
        server.createSubscription(channel.key(), channel.key(), channel.subscription());
    }

    void deploy(List<ChannelSpec> channels, int node) {
        deploy(
                channels.stream()
                        .collect(
                                Collectors.toMap(ChannelSpec::key, channel -> channel.file(channelDeployments.size()))),
                node);
    }

    void deploy(Map<String, String> filesByKey, int node) {
        deploy("", filesByKey, node);
    }

    private void deploy(String tenant, Map<String, String> filesByKey, int node) {
        var deployment = node(node).events().createDeployment().tenantId(tenant);
        filesByKey.forEach((key, file) -> deployment.addChannelDefinition(key + ".channel", file));
        channelDeployments.add(deployment.deploy().getId());
        detectChanges();
    }

    /** Plays a scenario on a channel whose messages are all of one event, and cleans up unless it fails. */
    void withChannel(String channel, String policy, String event, int node, Runnable scenario) {
        withChannel("", channel, policy, event, node, scenario);
    }

    void withChannel(String tenant, String channel, String policy, String event, int node, Runnable scenario) {
        server.createTopic(channel);
        server.createSubscription(channel, channel);
        deploy(
                tenant,
                Map.of(channel, Models.channel(channel, channel, policy, "{\"fixedValue\": \"" + event + "\"}", "")),
                node);

        scenario.run();
        undeployChannels();
        server.deleteSubscription(channel);
        server.deleteTopic(channel);
        clear(List.of());
    }

    /** A job whose failure can't be recorded ends its executor thread with an exception, which is no violation. */
    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Observer.TIMEOUT.multipliedBy(2));
    }

    void undeployChannels() {
        channelDeployments.forEach(node(0).events()::deleteDeployment);
        channelDeployments.clear();
        detectChanges();
    }

    /** Makes every node load new deployments now, instead of seconds later. */
    private void detectChanges() {
        for (Node node : nodes) {
            var registry = (EventRegistryEngineConfiguration) node.engine
                    .getProcessEngineConfiguration()
                    .getEngineConfigurations()
                    .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
            registry.getEventRegistryChangeDetectionManager().detectChanges();
        }
    }

    /** Removes the channels' resources and data, so that they do not slow down later test runs. */
    void clear(List<ChannelSpec> channels) {
        for (ChannelSpec channel : channels) {
            server.deleteSubscription(channel.key());
            server.deleteTopic(channel.key());
            server.deleteTopic(channel.deadLetterTopicName());
        }
        Stream.of(
                        "FLW_PUBSUB_INBOX",
                        "FLW_PUBSUB_MATCH_KEY",
                        "FLW_PUBSUB_DEDUP",
                        "FLW_PUBSUB_PAUSE",
                        "ACT_RU_DEADLETTER_JOB")
                .forEach(table -> database.update("delete from " + table));
        RuntimeService runtime = node(0).engine.getRuntimeService();
        runtime.createProcessInstanceQuery()
                .list()
                .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "history is over"));
        deployments.clear(node(0));
        detectChanges();
        ledger.clear();
        application.clear();
        outbox.clear();
    }

    @Override
    public void close() {
        closeKilled();
        nodes.forEach(Node::close);
        pools.forEach(CountingPool::closeConnections);
        server.close();
    }
}
