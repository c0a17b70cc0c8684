package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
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

    final Node node;
    private final Adapter adapter = new Adapter();

    Stock(DataSource pool) {
        node = Node.start(pool, PubSubEngineConfigurator.disabled(), Map.of("adapter", adapter));
        node.deploy();
        node.events()
                .createDeployment()
                .addChannelDefinition("stock.channel", Models.STOCK_CHANNEL)
                .deploy();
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
