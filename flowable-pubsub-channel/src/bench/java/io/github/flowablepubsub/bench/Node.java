package io.github.flowablepubsub.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MessageStore;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;

/** A process engine, with the plugin or without it. That of {@link #start} is plain, and its job executor is off. */
final class Node implements AutoCloseable {

    final ProcessEngine engine;
    final PubSubEngineConfigurator plugin;
    private final DataSource pool;

    private final Runnable stop;

    /** A way to build an engine whose channels can use the given beans. */
    interface Starter {
        Node start(DataSource pool, PubSubEngineConfigurator plugin, Map<Object, Object> beans);
    }

    Node(ProcessEngine engine, PubSubEngineConfigurator plugin, DataSource pool, Runnable stop) {
        this.stop = stop;
        this.engine = engine;
        this.plugin = plugin;
        this.pool = pool;
    }

    /** Returns plugin settings with auto-start off, so that the benchmark decides when the node starts to work. */
    static PubSubSettings settings(String endpoint) {
        // Some benchmarks deploy a process of their own beside the common one. A baseline may lack this finding.
        List<String> ignored = Stream.of(ModelFinding.Code.values())
                .filter(code -> code.name().equals("WAIT_TAKES_MESSAGES"))
                .map(code -> code + ":" + Models.EVENT_KEY)
                .toList();
        return new PubSubSettings()
                .setConnection(PubSubConnection.toEmulator("sample", endpoint))
                .setModelCheckIgnore(ignored)
                .setAutoStart(false);
    }

    /**
     * Returns a listener that reports the correlation key of each delivered or filtered message, right after the
     * commit.
     */
    static Measures done(Consumer<String> keys) {
        return new Measures() {
            @Override
            public void happened(InboxEvent event) {
                if (event instanceof InboxEvent.Delivered delivered) {
                    keys.accept(String.valueOf(delivered.message().correlationKey()));
                } else if (event instanceof InboxEvent.Discarded discarded) {
                    keys.accept(String.valueOf(discarded.message().correlationKey()));
                }
            }
        };
    }

    /** Starts a node that has the plugin's tables and MyBatis mappings, but neither consumes nor delivers. */
    static Node quiet(DataSource pool) {
        return quiet(pool, Map.of());
    }

    static Node quiet(DataSource pool, Map<Object, Object> beans) {
        return start(pool, new PubSubEngineConfigurator(settings("127.0.0.1:1").setSubscriberEnabled(false)), beans);
    }

    static Node start(DataSource pool, PubSubEngineConfigurator plugin) {
        return start(pool, plugin, Map.of());
    }

    /** Starts a node whose channels can use the given beans in delegate expressions. */
    static Node start(DataSource pool, PubSubEngineConfigurator plugin, Map<Object, Object> beans) {
        EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
        events.setBeans(new HashMap<>(beans));
        ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(pool);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setAsyncExecutorActivate(false);
        configuration.setEngineName("bench" + System.nanoTime());
        configuration.setEventRegistryConfigurator(
                new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
        configuration.addConfigurator(plugin);
        ProcessEngine engine = configuration.buildProcessEngine();
        return new Node(engine, plugin, pool, engine::close);
    }

    ProcessEngineConfigurationImpl configuration() {
        return (ProcessEngineConfigurationImpl) engine.getProcessEngineConfiguration();
    }

    EventRegistryEngineConfiguration eventRegistry() {
        return (EventRegistryEngineConfiguration) Objects.requireNonNull(
                configuration().getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG));
    }

    EventRepositoryService events() {
        return eventRegistry().getEventRepositoryService();
    }

    InboxTransactions transactions() {
        return new InboxTransactions(configuration().getCommandExecutor(), pool, (session, row, parked) -> {});
    }

    MessageStore store() {
        return new MessageStore(transactions(), channel -> List.of(), List.of(), MessageStore.PUBLISH_RETRY_TOLERANCE);
    }

    /** Returns a registry of the currently deployed channels. */
    ChannelRegistry channels() {
        ChannelRegistry channels = new ChannelRegistry(name -> name);
        channels.reconcile(eventRegistry());
        return channels;
    }

    /** Deploys the event and process of {@link Models}, and a Pub/Sub channel for each given key. */
    Node deploy(String... channels) {
        return deployWith(Models.PROCESS, channels);
    }

    /** Deploys the same with another process. */
    Node deployWith(String process, String... channels) {
        var deployment = events().createDeployment().addEventDefinition("e.event", Models.EVENT);
        for (String channel : channels) {
            deployment.addChannelDefinition(channel + ".channel", Models.channel(channel, channel + "-sub"));
        }
        deployment.deploy();
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", process)
                .deploy();
        return this;
    }

    /**
     * Adds a synchronous step after the completion message. The step sleeps for {@code slow} for order ids that begin
     * with "slow", and waits for the latch for ids that begin with "hang".
     */
    void addStep(Duration slow, CountDownLatch hangUntil) {
        var step = new AbstractFlowableEngineEventListener() {
            @Override
            protected void taskCreated(FlowableEngineEntityEvent event) {
                String order = String.valueOf(getExecution(event).getVariable("auftragId"));
                if (order.startsWith("slow")) {
                    Uninterruptibles.sleepUninterruptibly(slow);
                } else if (order.startsWith("hang")) {
                    Uninterruptibles.awaitUninterruptibly(hangUntil);
                }
            }
        };
        engine.getRuntimeService().addEventListener(step, FlowableEngineEventType.TASK_CREATED);
    }

    /** Starts an instance that waits for the completion message of the given order. */
    void startOrder(String order) {
        engine.getRuntimeService().startProcessInstanceByKey("auftrag", Map.of("auftragId", order));
    }

    @Override
    public void close() throws IOException {
        stop.run();
        if (pool instanceof Closeable closeable) {
            closeable.close();
        }
    }
}
