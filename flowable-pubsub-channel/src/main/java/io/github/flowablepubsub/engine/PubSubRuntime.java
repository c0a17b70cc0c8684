package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.channel.OtherSchemas;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.delivery.StuckDelivery;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.TableState;
import io.github.flowablepubsub.operations.monitoring.InstanceMonitor;
import io.github.flowablepubsub.publisher.Outbox;
import io.github.flowablepubsub.publisher.PubSubPublisher;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the plugin on one engine, and reports its state. Get it from
 * {@link PubSubEngineConfigurator#runtime()}. Thread safe.
 *
 * <p>By default it starts when the engine is built, and stops when the engine is closed. To start it later:
 *
 * <pre>{@code
 * PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(new PubSubSettings().setAutoStart(false));
 * configuration.addConfigurator(plugin);
 * ProcessEngine engine = configuration.buildProcessEngine();
 * // deploy processes and channels
 * plugin.runtime().start();
 * }</pre>
 */
public final class PubSubRuntime implements EngineLifecycleListener {

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final Components node;
    private final PubSubPublisher publisher;
    private final Outbox outbox;
    private final SetupWarnings warnings;
    private final ChannelRefresh channels;

    /** The node's running background tasks; null while the plugin is stopped. */
    private volatile @Nullable BackgroundTasks tasks;

    PubSubRuntime(
            Components node,
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            PubSubPublisher publisher,
            SetupWarnings warnings) {
        this.node = node;
        this.publisher = publisher;
        OtherSchemas schemas = node.otherSchemas;
        this.outbox = new Outbox(
                engine,
                registry,
                node.transactions,
                () -> schemas == null || schemas.isInOwnSchema(),
                node.settings.sweepInterval);
        this.warnings = warnings;
        this.channels = new ChannelRefresh(node, registry, warnings, this::isRunning);
        node.refreshChannels = channels::refreshAndWait;
    }

    /** Starts the plugin, unless {@link PubSubSettings#setAutoStart} has switched that off. Flowable calls this. */
    @Override
    public void onEngineBuilt(Engine engine) {
        outbox.engineBuilt();
        if (node.settings.autoStart) {
            start();
        }
    }

    /**
     * Starts consuming and delivering; does nothing if the plugin is already running. Call this method when the engine
     * is ready. Does not wait for Pub/Sub. If the deployed channels can't be read, another thread tries again every 5
     * seconds.
     *
     * @throws org.flowable.common.engine.api.FlowableException if the
     *     {@linkplain PubSubSettings#setModelCheckMode model check} is in the mode {@code FAIL}, and finds errors;
     *     nothing is consumed then
     */
    public synchronized void start() {
        if (tasks == null) {
            node.modelCheck.checkAtStart();
            BackgroundTasks started = new BackgroundTasks(node.scheduler, node.monitor);
            tasks = started;
            warnings.checkPool(node);
            channels.refreshAtStart();
            node.watermarks.starting();
            node.relay.start();
            started.start(node, channels, warnings);
            if (node.settings.subscriberEnabled) {
                node.consumers.start();
            }
            node.watermarks.started();
            node.backlogs.started();
        }
    }

    /**
     * Stops consuming and delivering; does nothing if the plugin is stopped. Stored messages are acked, and the others
     * are nacked. Running deliveries may finish within {@link PubSubSettings#setStopTimeout}, and are then interrupted.
     * The plugin can be started again.
     */
    public synchronized void stop() {
        BackgroundTasks stopping = tasks;
        if (stopping != null) {
            tasks = null;
            node.backlogs.stopped();
            node.consumers.stop();
            node.relay.stop(node.settings.stopTimeout);
            node.watermarks.stopped();
            stopping.stop();
            node.delivery.reporter().summarize();
            node.cancelledJobs.summarize();
            node.events.flush(FLUSH_TIMEOUT);
        }
    }

    /** Stops the plugin for good, and closes its connections and threads. Flowable calls this. */
    @Override
    public void onEngineClosed(Engine engine) {
        close();
    }

    void close() {
        stop();
        node.events.close();
        outbox.close(node.settings.stopTimeout);
        publisher.close(node.settings.stopTimeout);
        node.subscribers.close();
        node.scheduler.shutdownNow();
    }

    /** Returns whether the plugin was started and not stopped since. Never blocks. */
    public boolean isRunning() {
        return tasks != null;
    }

    /**
     * Returns whether the relay's background threads are alive. They also run on a node that does not deliver. Never
     * blocks.
     */
    public boolean isRelayRunning() {
        BackgroundTasks current = tasks;
        return current != null && current.areLoopsAlive();
    }

    /**
     * Returns why the relay keeps failing for all messages, for example because the database schema does not match the
     * plugin. Empty if the relay works. Never blocks.
     */
    public Optional<String> relayFailure() {
        return node.commits.refusal().or(node.relay::failure);
    }

    /** Returns the deliveries that are stuck on this node, longest first. Never blocks. */
    public List<StuckDelivery> stuckDeliveries() {
        return node.delivery.running().stuck();
    }

    /**
     * Returns the last results of the periodic checks, such as the instances that have waited too long for a message,
     * and the outbound events that are still unsent. Most checks run at least every 30 seconds. Before you trust a zero,
     * ask {@link #checkStatus} whether it is recent. Never blocks.
     */
    public InstanceStatus instanceStatus() {
        return node.monitor.status();
    }

    /** Returns whether a periodic check has a recent result, or fails or hangs. Never blocks. */
    public CheckStatus checkStatus(CheckStatus.Kind check) {
        return node.monitor.status(check);
    }

    /** Returns the held timers of all nodes as of the last query, which runs at least every 10 seconds. Never blocks. */
    public HeldTimer.Summary heldTimers() {
        return node.timerHolds.summary();
    }

    /** Returns the paused channels as of the last query, which runs at least every 5 seconds. Never blocks. */
    public List<ChannelPause> pausedChannels() {
        return node.paused.all();
    }

    /**
     * Returns the service with which operators query and repair messages. It also works while the plugin is stopped.
     */
    public PubSubInboxService inbox() {
        return node.inbox;
    }

    /** Returns the cached statistics of the inbox table. */
    public TableState table() {
        return node.table;
    }

    /** Returns the status of each Pub/Sub subscription's consumer on this node. Never blocks. */
    public List<ConsumerStatus> consumers() {
        return node.consumers.status();
    }

    /**
     * Returns the channels that consume nothing because another channel consumes the same Pub/Sub subscription, each
     * mapped to that other channel.
     */
    public Map<ChannelId, ChannelId> restingChannels() {
        return node.channels.resting();
    }

    /**
     * Returns the channels that are deployed but can't be used, each mapped to the reason. That includes a channel whose
     * file was deleted from the application, unless another node consumes it.
     */
    public Map<ChannelId, String> unusableChannels() {
        return node.consumers.unusableChannels();
    }

    Components node() {
        return node;
    }

    InstanceMonitor monitor() {
        return node.monitor;
    }

    NodeCapacity capacity() {
        return node.capacity;
    }

    Outbox outbox() {
        return outbox;
    }

    void outboundChannelDeployed() {
        capacity().reserveForSends();
        outbox.channelDeployed();
    }

    Consumer<Change> wakeUps() {
        return node.wakeUps::committed;
    }

    /**
     * Triggers a new delivery attempt for the waiting messages of these events, because the new event definitions may
     * have changed the correlation key.
     */
    void eventsDeployed(List<String> keys) {
        node.definitions.refresh();
        keys.forEach(key -> node.wakeUps.committed(new Change(Kind.SUBSCRIPTION, key, MatchKeys.ANY)));
    }

    void channelsChanged() {
        channels.refreshSoon();
    }

    void modelsDeployed() {
        node.delivery.correlator().modelsDeployed();
        node.modelCheck.deployed();
    }
}
