package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/** One node: a plain process engine with the plugin. */
public final class Node implements AutoCloseable {

    private static final int MAX_CLOSES = 20;

    public final ProcessEngine engine;
    public final PubSubRuntime pubsub;
    private final Runnable stop;

    private Node(Host.Running running, PubSubRuntime pubsub) {
        this.engine = running.engine();
        this.stop = running.stop();
        this.pubsub = pubsub;
    }

    public static PubSubSettings settings(String pubsubEndpoint) {
        return new PubSubSettings()
                .setConnection(PubSubConnection.toEmulator("sample", pubsubEndpoint))
                // The model check would add warnings to the log, which many tests assert on: most tests deploy
                // incomplete models on purpose.
                .setModelCheckMode(ModelCheckMode.OFF)
                .setSweepInterval(Duration.ofSeconds(1));
    }

    public static Node start(Database database, PubSubSettings settings) {
        return start(database, settings, engine -> {});
    }

    public static Node start(
            Database database, PubSubSettings settings, Consumer<ProcessEngineConfigurationImpl> more) {
        ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
        database.configure(configuration);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setAsyncExecutorActivate(true);
        configuration.setAsyncExecutorThreadFactory(new JobThreads());
        configuration.setEngineName("node" + System.nanoTime());
        PubSubEngineConfigurator configurator = new PubSubEngineConfigurator(settings);
        configuration.addConfigurator(configurator);
        more.accept(configuration);
        return new Node(Host.CURRENT.start(configuration, configurator), configurator.runtime());
    }

    public EventRepositoryService events() {
        return registry().getEventRepositoryService();
    }

    /** Sends an event through an outbound channel, without a process. */
    public void send(String channelKey, EventInstance event) {
        registry().getEventRegistry().sendEventOutbound(event, List.of(events().getChannelModelByKey(channelKey)));
    }

    public EventRegistryEngineConfiguration registry() {
        Object registry = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        return (EventRegistryEngineConfiguration) Objects.requireNonNull(registry);
    }

    /** Deploys channel and event definitions, given as a map from file name to content. */
    public Node deployEvents(Map<String, String> files) {
        var deployment = events().createDeployment();
        files.forEach((name, content) -> {
            if (name.endsWith(".channel")) {
                deployment.addChannelDefinition(name, content);
            } else {
                deployment.addEventDefinition(name, content);
            }
        });
        deployment.deploy();
        return this;
    }

    /**
     * Deploys like {@link #deployEvents}, and waits until the node has loaded the channels. It loads them on another
     * thread, so the next message could otherwise be read with a channel's previous version.
     */
    public Node redeployEvents(Map<String, String> files) {
        deployEvents(files);
        // A preview waits for that thread, even if its message does not exist.
        var unused = pubsub.inbox().preview(-1, new byte[0], Map.of());
        return this;
    }

    public Node deployProcess(String bpmn) {
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", bpmn)
                .deploy();
        return this;
    }

    /**
     * Closes the engine, with retries: Flowable aborts the close if unlocking its jobs conflicts with a running job.
     */
    @Override
    public void close() {
        for (int tries = 1; ; tries++) {
            try {
                stop.run();
                return;
            } catch (RuntimeException e) {
                if (tries == MAX_CLOSES || !LostRaces.isLost(e)) {
                    throw e;
                }
            }
        }
    }
}
