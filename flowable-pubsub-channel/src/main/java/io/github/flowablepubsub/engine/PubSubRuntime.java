package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.capacity.Concurrency;
import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.connection.Connections;
import io.github.flowablepubsub.connection.SubscriberFactory;
import io.github.flowablepubsub.correlation.BypassedExtensions;
import io.github.flowablepubsub.correlation.Correlator;
import io.github.flowablepubsub.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.delivery.CompositeFailureClassifier;
import io.github.flowablepubsub.delivery.RunningDeliveries;
import io.github.flowablepubsub.delivery.StuckDelivery;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.FlowablePubSubEvent;
import io.github.flowablepubsub.events.InboxListener;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.instances.EngineInstanceQueries;
import io.github.flowablepubsub.instances.InstanceMonitor;
import io.github.flowablepubsub.operations.DeadLetterJobs;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.MessageEditor;
import io.github.flowablepubsub.operations.MessageRepair;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.TableState;
import io.github.flowablepubsub.pipeline.EventDefinitions;
import io.github.flowablepubsub.pipeline.MessageReader;
import io.github.flowablepubsub.publisher.PubSubPublisher;
import io.github.flowablepubsub.relay.Relay;
import io.github.flowablepubsub.retention.Retention;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.PausedChannels;
import io.github.flowablepubsub.subscriber.ConsumerManager;
import io.github.flowablepubsub.subscriber.ConsumerPauses;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The running plugin of one engine. Thread safe. */
public final class PubSubRuntime implements EngineLifecycleListener {

    private static final Logger log = LoggerFactory.getLogger(PubSubRuntime.class);

    /** More than there are tasks that ask the database: while it hangs, the others must tell of it. */
    private static final int SCHEDULER_THREADS = 10;

    private static final Duration READ_PAUSES = Duration.ofSeconds(5);

    /** Instances are checked every 30 s at the latest, so that an overdue one is reported within a minute. */
    private static final int PAUSE_READS_PER_CHECK = 6;

    private static final Duration RETRY_CHANNELS = Duration.ofSeconds(5);

    private final PubSubSettings settings;
    private final ChannelRegistry channels;
    private final PubSubPublisher publisher;
    private final EventRegistryEngineConfiguration registry;
    private final EventDefinitions definitions;
    private final EventPublisher events;
    private final ScheduledExecutorService scheduler;
    private final ConsumerManager consumers;
    private final NodeCapacity capacity;
    private final Relay relay;
    private final RunningDeliveries deliveries;
    private final SubscriberFactory subscribers;
    private final ConsumerPauses pauses;
    private final List<Future<?>> repeated = new ArrayList<>();
    private final InboxTransactions transactions;
    private final DeadLetterJobs jobs;
    private final PubSubInboxService inbox;
    private final TableState table;
    private final PausedChannels paused;
    private final InstanceMonitor monitor;
    private volatile boolean running;

    /** Whether a channel may have been undeployed, and left messages. */
    private volatile boolean undeployed;

    PubSubRuntime(
            PubSubSettings settings,
            ChannelRegistry channels,
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            Connections connections,
            PubSubPublisher publisher) {
        this.publisher = publisher;
        this.settings = settings;
        this.channels = channels;
        this.registry = registry;
        this.definitions = new EventDefinitions(registry);
        this.scheduler = Executors.newScheduledThreadPool(SCHEDULER_THREADS, Threads.named("pubsub-scheduler"));
        List<InboxListener> listeners = new ArrayList<>(settings.listeners);
        // The engine's own listeners hear first.
        listeners.add(0, event -> engine.getEventDispatcher()
                .dispatchEvent(new FlowablePubSubEvent(event), engine.getEngineCfgKey()));
        this.events = new EventPublisher(listeners, settings.measures);
        this.jobs = new DeadLetterJobs(
                engine, channels, settings.showPayload, settings.consoleUrl, this::offer, events::publish);
        this.transactions = new InboxTransactions(engine.getCommandExecutor(), engine.getDataSource(), jobs::follow);
        MessageReader reader = new MessageReader(definitions, connections.beans());
        Duration tolerance = settings.connection.emulatorHost() == null
                ? MessageStore.PUBLISH_RETRY_TOLERANCE
                : MessageStore.EMULATOR_TOLERANCE;
        MessageStore store = new MessageStore(transactions, channels::predecessors, settings.storeHooks, tolerance);
        long memory = settings.maxMessageMemory > 0
                ? settings.maxMessageMemory
                : Runtime.getRuntime().maxMemory() / 8;
        this.capacity = new NodeCapacity(concurrency(settings, engine.getDataSource()), memory, channels);
        Correlator correlator = new Correlator(engine, registry, reader, definitions, settings.tracing);
        this.deliveries = new RunningDeliveries(settings.stuckAfter, settings.deliveryTimeout);
        this.relay = new Relay(
                capacity,
                deliveries,
                settings.sweepInterval,
                transactions,
                store,
                channels,
                reader,
                correlator,
                events,
                settings.failureClassifier,
                this::channelsChanged);
        this.subscribers = new SubscriberFactory(settings.stopTimeout);
        this.paused = new PausedChannels(transactions);
        relay.skip(channel -> paused.find(channel).isPresent());
        this.monitor = new InstanceMonitor(transactions, channels, events);
        this.pauses = new ConsumerPauses(channels, store, paused);
        this.consumers = new ConsumerManager(new ConsumerManager.Shared(
                channels,
                connections,
                reader,
                store,
                relay,
                scheduler,
                settings.stopTimeout,
                settings.databasePatience,
                settings.maxSilence,
                settings.relayThreads,
                events,
                subscribers,
                pauses,
                capacity));
        channels.addListener(consumers);
        CompositeFailureClassifier judge = new CompositeFailureClassifier(settings.failureClassifier);
        this.inbox = new PubSubInboxService(
                transactions,
                channels,
                new MessageRepair(transactions, channels, correlator, events, judge, this::offer),
                new MessageEditor(channels, reader, correlator, store),
                paused,
                new EngineInstanceQueries(transactions, channels));
        this.table = new TableState(
                transactions,
                () -> channels.all().stream().map(RegisteredChannel::id).toList(),
                TableState.PERIOD,
                scheduler);
    }

    private static Concurrency concurrency(PubSubSettings settings, DataSource pool) {
        if (!settings.relayEnabled) {
            return Concurrency.NONE;
        }
        return settings.elasticRelay
                ? Concurrency.elastic(settings.relayThreads, pool)
                : Concurrency.fixed(settings.relayThreads, pool);
    }

    @Override
    public void onEngineBuilt(Engine engine) {
        if (settings.autoStart) {
            start();
        }
    }

    /**
     * Starts to consume and to relay; does nothing when it runs. Call when the engine is ready. While the database does not
     * answer, the deployed channels are read again every {@code 5 s}, on another thread.
     */
    public synchronized void start() {
        if (!running) {
            running = true;
            BypassedExtensions.warn(registry);
            reconcile();
            undeployed = true; // perhaps while this node was down: the next look at the channels counts what is left
            relay.start();
            Duration poll = Collections.min(List.of(READ_PAUSES, settings.sweepInterval));
            repeat("read the paused channels", poll, paused::refresh);
            repeat(
                    "check for overdue instances and unsent events",
                    poll.multipliedBy(PAUSE_READS_PER_CHECK),
                    monitor::check);
            repeat(
                    "mark messages whose processes work long",
                    Duration.ofSeconds(1),
                    () -> deliveries.markLongOnes(transactions));
            repeat(
                    "compare parked messages with their dead-letter jobs",
                    settings.sweepInterval,
                    () -> jobs.compare(transactions));
            if (settings.retentionEnabled) {
                Retention retention = new Retention(transactions, settings.archiveHooks);
                ChannelPolicy undeployed =
                        new ChannelConfigReader(settings.placeholders, settings.channelDefaults).defaultPolicy();
                repeat(
                        "clear and remove finished messages",
                        settings.retentionInterval,
                        () -> retention.run(channels, undeployed));
                repeat(
                        "remove old audit entries",
                        settings.retentionInterval,
                        () -> retention.purgeAudit(settings.auditRetention));
            }
            if (settings.subscriberEnabled) {
                repeat("count the backlog of channels", ConsumerPauses.INTERVAL, pauses::refresh);
                consumers.start();
            }
        }
    }

    private void repeat(String what, Duration pause, Runnable work) {
        Runnable surviving = () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                if (running) {
                    log.warn("Can't {}; trying again in {}: {}", what, pause, DatabaseFailures.summary(e));
                }
            }
        };
        repeated.add(scheduler.scheduleWithFixedDelay(
                Threads.surviving(surviving), 0, pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Stops in a bounded time: what was stored is acked, everything else nacked, messages in correlation are finished. */
    public synchronized void stop() {
        if (running) {
            running = false;
            consumers.stop();
            repeated.forEach(work -> work.cancel(true));
            repeated.clear();
            relay.stop(settings.stopTimeout);
            events.flush(Duration.ofSeconds(2));
        }
    }

    @Override
    public void onEngineClosed(Engine engine) {
        stop();
        events.close();
        publisher.close(settings.stopTimeout);
        subscribers.close();
        scheduler.shutdownNow();
    }

    public boolean isRunning() {
        return running;
    }

    /** Whether the relay's threads are alive; true on a node that does not relay but watches for subscriptions. */
    public boolean isRelayRunning() {
        return relay.isRunning();
    }

    /** Why the relay keeps failing whatever the message, for example on tables that do not fit; from local state. */
    public Optional<String> relayFailure() {
        return relay.failure();
    }

    /** The deliveries that are stuck on this node, longest first; from local state. */
    public List<StuckDelivery> stuckDeliveries() {
        return deliveries.stuck();
    }

    /** Overdue instances and unsent events, checked at least every {@code 30 s}; from local state. */
    public InstanceStatus instanceStatus() {
        return monitor.status();
    }

    /** The paused channels, read at least every {@code 5 s}; from local state. */
    public List<ChannelPause> pausedChannels() {
        return paused.all();
    }

    /** What operators do with messages; works whether the plugin is started or not. */
    public PubSubInboxService inbox() {
        return inbox;
    }

    /** How the table stands; asked for when somebody looks. */
    public TableState table() {
        return table;
    }

    /** How the consumers are, one per subscription; from local state. */
    public List<ConsumerStatus> consumers() {
        return consumers.status();
    }

    /** Channels that consume nothing because another one has their subscription, each with that one. */
    public Map<ChannelId, ChannelId> restingChannels() {
        return channels.resting();
    }

    /** Channels that are deployed but can't be used, each with the reason. */
    public Map<ChannelId, String> unusableChannels() {
        return channels.unusable();
    }

    /** An operator has changed a message of this lane. */
    void offer(Lane lane) {
        relay.offerRepaired(lane);
    }

    NodeCapacity capacity() {
        return capacity;
    }

    Consumer<Change> wakeUps() {
        return relay.wakeUps();
    }

    /** Wakes the messages that wait for these events: their new definitions may have changed the correlation key. */
    void eventsDeployed(List<String> keys) {
        definitions.refresh();
        keys.forEach(key -> wakeUps().accept(new Change(Kind.SUBSCRIPTION, key, MatchKeys.ANY)));
    }

    /** Brings the consumers in line with what is deployed, soon and on another thread. */
    void channelsChanged() {
        schedule(Duration.ZERO);
    }

    private void schedule(Duration delay) {
        try {
            var unused = scheduler.schedule(this::reconcile, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("The engine is closed", e);
        }
    }

    private void reconcile() {
        if (!running) {
            return;
        }
        try {
            if (channels.reconcile(registry)) {
                undeployed = true;
            }
            if (undeployed) {
                tellOfLeftMessages();
                undeployed = false;
            }
        } catch (RuntimeException e) {
            log.warn(
                    "Can't read the deployed channels; trying again in {}: {}",
                    RETRY_CHANNELS,
                    DatabaseFailures.summary(e));
            schedule(RETRY_CHANNELS);
        }
    }

    /** Nobody delivers what an undeployed channel has stored. */
    private void tellOfLeftMessages() {
        inbox.groups().groups().stream()
                .filter(group -> !channels.isDeployed(group.channel()))
                .collect(Collectors.groupingBy(
                        InboxGroups.Group::channel, Collectors.summingLong(InboxGroups.Group::messages)))
                .forEach((channel, messages) -> log.warn(
                        "Channel {} is not deployed any more, and nobody delivers its {} unfinished messages. Deploy it again,"
                                + " or discard them, see docs/install-and-remove.md",
                        channel,
                        messages));
    }
}
