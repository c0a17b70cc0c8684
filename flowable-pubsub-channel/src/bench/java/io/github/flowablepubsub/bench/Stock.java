package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.InboundEventChannelAdapter;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * An engine without the plugin, for comparison. The caller passes each event directly to the event registry, as
 * Flowable's own channels do.
 */
final class Stock implements AutoCloseable {

    /** A channel adapter that keeps the channel model and registry that Flowable injects, to pass events to them. */
    public static final class Adapter implements InboundEventChannelAdapter {
        private @Nullable InboundChannelModel channel;
        private @Nullable EventRegistry registry;

        @Override
        public void setInboundChannelModel(InboundChannelModel inboundChannelModel) {
            channel = inboundChannelModel;
        }

        @Override
        public void setEventRegistry(EventRegistry eventRegistry) {
            registry = eventRegistry;
        }

        void received(String event) {
            Objects.requireNonNull(registry).eventReceived(Objects.requireNonNull(channel), event);
        }
    }

    /** The name of the bean whose channel gets the events of {@link #received}. */
    static final String ADAPTER = "adapter";

    /** The name of a bean for further channels, which get no events. */
    static final String IDLE_ADAPTER = "idleAdapter";

    final Node node;
    private final Adapter adapter = new Adapter();

    /** Starts an engine, and deploys the process, the event and a channel. */
    Stock(DataSource pool) {
        this(pool, Node::start, Models.PROCESS);
    }

    /** Deploys the same with another process. */
    Stock(DataSource pool, Node.Starter starter, String process) {
        this(pool, starter, started -> started.deployWith(process)
                .events()
                .createDeployment()
                .addChannelDefinition("stock.channel", Models.stockChannel(ADAPTER, ""))
                .deploy());
    }

    /** Starts an engine, and deploys its files with {@code deploy}. */
    Stock(DataSource pool, Consumer<Node> deploy) {
        this(pool, Node::start, deploy);
    }

    private Stock(DataSource pool, Node.Starter starter, Consumer<Node> deploy) {
        node = starter.start(
                pool, PubSubEngineConfigurator.disabled(), Map.of(ADAPTER, adapter, IDLE_ADAPTER, new Adapter()));
        deploy.accept(node);
    }

    /** Returns the beans that another node needs to load these channels. */
    static Map<Object, Object> idleAdapters() {
        return Map.of(ADAPTER, new Adapter(), IDLE_ADAPTER, new Adapter());
    }

    /** Delivers an event synchronously, in the caller's Flowable command if there is one. */
    void received(String event) {
        adapter.received(event);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
