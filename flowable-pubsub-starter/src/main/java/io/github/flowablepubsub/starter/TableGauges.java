package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.CheckListeners;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.TableState;
import io.github.flowablepubsub.operations.TableState.Failures;
import io.github.flowablepubsub.operations.TableState.Rows;
import io.github.flowablepubsub.operations.TableState.Snapshot;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Registers gauges for the inbox table. A metrics scrape refreshes their values through {@link TableState}. Every
 * deployed channel has gauges, even if they are zero. An undeployed channel keeps its gauges while it has parked rows.
 */
final class TableGauges implements ApplicationListener<ContextRefreshedEvent>, ApplicationContextAware {

    /** How long a metrics scrape waits in total for stale inbox statistics to be refreshed. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private static final List<MessageState> STATES =
            List.of(MessageState.OPEN, MessageState.WAITING, MessageState.PARKED);

    private final MeterRegistry registry;
    private final ObjectProvider<PubSubEngineConfigurator> plugin;
    private final Map<String, List<Meter>> channels = new HashMap<>();
    private @Nullable ApplicationContext own;
    private boolean bound;

    TableGauges(MeterRegistry registry, ObjectProvider<PubSubEngineConfigurator> plugin) {
        this.registry = registry;
        this.plugin = plugin;
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        own = context;
    }

    /**
     * Registers the gauges once the engine and its channels are ready. Refresh events of child contexts, which may come
     * earlier, are ignored.
     */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized void onApplicationEvent(ContextRefreshedEvent event) {
        PubSubEngineConfigurator configurator = event.getApplicationContext() == own ? plugin.getIfAvailable() : null;
        if (bound || configurator == null) {
            return;
        }
        bound = true;
        PubSubRuntime runtime = configurator.runtime();
        gauge(
                        "relay.up",
                        () -> runtime.isRelayRunning() && runtime.relayFailure().isEmpty() ? 1 : 0)
                .description("1 while the relay's threads run on this node, and do not keep failing")
                .register(registry);
        gauge("deliveries.stuck", () -> runtime.stuckDeliveries().size())
                .description("deliveries on this node that have taken longer than relay.stuck-after")
                .register(registry);
        TableState table = runtime.table();
        gauge("inbox.away", () -> secondsUnavailable(table))
                .description("for how long the database has been unavailable; 0 while it answers")
                .baseUnit("seconds")
                .register(registry);
        for (MessageState state : STATES) {
            gauge("inbox.oldest.age", () -> seconds(table.look(REFRESH_TIMEOUT).oldest(state)))
                    .description(
                            state == MessageState.OPEN
                                    ? "for how long the open message has been due that is due for longest"
                                    : "how long ago the oldest " + state + " message was received")
                    .baseUnit("seconds")
                    .tag("state", state.name())
                    .register(registry);
        }
        cover(table, table.channels().stream().map(ChannelId::key).collect(Collectors.toSet()));
        table.addListener(snapshot -> cover(table, channels(snapshot)));
        InstanceGauges orders = new InstanceGauges(registry, runtime);
        orders.update();
        CheckListeners.add(runtime, orders::update);
    }

    private static Set<String> channels(Snapshot snapshot) {
        return snapshot.rows().keySet().stream().map(Rows::channel).collect(Collectors.toSet());
    }

    private synchronized void cover(TableState table, Set<String> wanted) {
        Set<String> gone = new HashSet<>(channels.keySet());
        gone.removeAll(wanted);
        for (String channel : gone) {
            List<Meter> meters = channels.remove(channel);
            if (meters != null) {
                meters.forEach(registry::remove);
            }
        }
        for (String channel : wanted) {
            channels.computeIfAbsent(channel, key -> gauges(table, key));
        }
    }

    private List<Meter> gauges(TableState table, String channel) {
        MicrometerMeasures.registerDeliveries(registry, channel);
        List<Meter> gauges = new ArrayList<>();
        for (MessageState state : STATES) {
            gauges.add(messages(table, channel, state));
        }
        gauges.add(failingAge(table, new Failures(channel, Reason.PROCESS_FAILED)));
        gauges.add(failingAge(table, new Failures(channel, Reason.INFRASTRUCTURE_FAILED)));
        return gauges;
    }

    private Meter failingAge(TableState table, Failures failures) {
        return gauge(
                        "inbox.failing.age",
                        () -> seconds(table.look(REFRESH_TIMEOUT).failing().getOrDefault(failures, Duration.ZERO)))
                .description("the longest time for which the delivery of a message has been failing")
                .baseUnit("seconds")
                .tag("channel", failures.channel())
                .tag("reason", failures.reason().name())
                .register(registry);
    }

    private Meter messages(TableState table, String channel, MessageState state) {
        return gauge("inbox.messages", () -> table.look(REFRESH_TIMEOUT).rows(channel, state))
                .description(
                        "messages in the inbox table, of each channel and state counted up to " + TableState.MAX_ROWS)
                .tag("channel", channel)
                .tag("state", state.name())
                .register(registry);
    }

    private static Gauge.Builder<?> gauge(String name, Supplier<Number> value) {
        return Gauge.builder("flowable.pubsub." + name, value);
    }

    private static double secondsUnavailable(TableState table) {
        table.look();
        return seconds(table.away());
    }

    private static double seconds(Duration age) {
        return age.toMillis() / 1000d;
    }
}
