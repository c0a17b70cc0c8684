package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Reason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the plugin's measurements as Micrometer counters, timers and gauges. To keep cardinality low, tags are only
 * channel keys and reasons, never a message's key or tenant. Thread safe.
 */
final class MicrometerMeasures implements Measures {

    private static final String MESSAGES = "flowable.pubsub.messages.";
    private static final String UP = "flowable.pubsub.consumer.up";
    private static final String PAUSED = "flowable.pubsub.consumer.paused";
    private static final String DOUBLES = "flowable.pubsub.subscriptions.double";
    private static final String NACKED_AGE = "flowable.pubsub.nacked.age";
    private static final String CANCELLED = "flowable.pubsub.jobs.cancelled";
    private static final String NONE = "none";

    private final MeterRegistry registry;
    private final Counter cancelledSends;
    private final Counter cancelledSteps;
    private final Map<ChannelId, BooleanSupplier> consumers = new ConcurrentHashMap<>();
    private final Map<ChannelId, BooleanSupplier> pauses = new ConcurrentHashMap<>();

    MicrometerMeasures(MeterRegistry registry) {
        this.registry = registry;
        registry.counter(DOUBLES).increment(0);
        cancelledSends = registry.counter(CANCELLED, "kind", "SEND");
        cancelledSteps = registry.counter(CANCELLED, "kind", "STEP");
    }

    @Override
    public void received(ChannelId channel, int messages, int duplicates) {
        registry.counter(MESSAGES + "received", of(channel)).increment(messages);
        registry.counter(MESSAGES + "duplicates", of(channel)).increment(duplicates);
    }

    @Override
    public void stored(ChannelId channel, Duration took) {
        registry.timer("flowable.pubsub.store", of(channel)).record(took);
    }

    @Override
    public void nacked(ChannelId channel, int messages) {
        registry.counter(MESSAGES + "nacked", of(channel)).increment(messages);
    }

    @Override
    public void nackedAfter(ChannelId channel, Duration age) {
        registry.timer(NACKED_AGE, of(channel)).record(age);
    }

    @Override
    public void rejected(ChannelId channel, Reason reason) {
        registry.counter(MESSAGES + "rejected", of(channel, reason)).increment();
    }

    @Override
    public void conflicts(ChannelId channel, int messages) {
        registry.counter(MESSAGES + "conflicts", of(channel)).increment(messages);
    }

    @Override
    public void correlated(ChannelId channel, Duration took, Duration delay) {
        registry.timer("flowable.pubsub.correlation", of(channel)).record(took);
        registry.timer("flowable.pubsub.delay", of(channel)).record(delay);
    }

    @Override
    public void sendCancelled() {
        cancelledSends.increment();
    }

    @Override
    public void stepCancelled() {
        cancelledSteps.increment();
    }

    @Override
    public void happened(InboxEvent event) {
        if (event instanceof InboxEvent.Delivered delivered) {
            count("correlated", delivered.message(), delivered.reason());
        } else if (event instanceof InboxEvent.Parked parked) {
            count("parked", parked.message(), parked.reason());

        } else if (event instanceof InboxEvent.Alarmed alarmed) {
            count("alarmed", alarmed.message(), alarmed.reason());
        } else if (event instanceof InboxEvent.Repaired repaired) {
            count("repaired", repaired.message(), null);
        } else if (event instanceof InboxEvent.Discarded discarded) {
            count("discarded", discarded.message(), discarded.reason());
        } else if (event instanceof InboxEvent.DeliveryFailed failed) {
            count("failures", failed.message(), failed.reason());
        } else if (event instanceof InboxEvent.ConsumerFailed failed) {
            registry.counter("flowable.pubsub.consumer.failures", of(failed.channel()))
                    .increment();
        } else if (event instanceof InboxEvent.DoubleSubscription) {
            registry.counter(DOUBLES).increment();
        }
    }

    private void count(String what, InboxEvent.Message message, @Nullable Reason reason) {
        registry.counter(MESSAGES + what, of(message.channel(), reason)).increment();
    }

    /** Registers a channel's delivery counter at zero. A node needs the counter even if it runs no consumer. */
    static void registerDeliveries(MeterRegistry registry, String channelKey) {
        registry.counter(MESSAGES + "correlated", "channel", channelKey, "reason", NONE)
                .increment(0);
    }

    /**
     * Registers a channel's {@code consumer.up} gauge and its counters. The counters start at zero, so that monitoring
     * sees the first increment as an increase.
     */
    @Override
    public void consumes(ChannelId channel, BooleanSupplier up) {
        received(channel, 0, 0);
        nacked(channel, 0);
        conflicts(channel, 0);
        registry.timer(NACKED_AGE, of(channel));
        registerDeliveries(registry, channel.key());
        registry.counter(MESSAGES + "discarded", of(channel, Reason.FILTERED)).increment(0);
        registry.counter("flowable.pubsub.consumer.failures", of(channel)).increment(0);
        consumers.put(channel, up);
        Gauge.builder(UP, () -> isUp(channel.key()) ? 1 : 0)
                .description("0 while this node can't receive its messages, of one tenant or more")
                .tags(of(channel))
                .register(registry);
    }

    @Override
    public void consumes(ChannelId channel, BooleanSupplier up, BooleanSupplier paused) {
        consumes(channel, up);
        pauses.put(channel, paused);
        Gauge.builder(PAUSED, () -> isPaused(channel.key()) ? 1 : 0)
                .description("1 while this node has paused pulling its messages")
                .tags(of(channel))
                .register(registry);
    }

    private boolean isPaused(String channelKey) {
        return pauses.entrySet().stream()
                .anyMatch(pause -> pause.getKey().key().equals(channelKey)
                        && pause.getValue().getAsBoolean());
    }

    private boolean isUp(String channelKey) {
        return consumers.entrySet().stream()
                .filter(consumer -> consumer.getKey().key().equals(channelKey))
                .allMatch(consumer -> consumer.getValue().getAsBoolean());
    }

    @Override
    public void consumesNoMore(ChannelId channel) {
        consumers.remove(channel);
        pauses.remove(channel);
        Gauge gauge = registry.find(UP).tags(of(channel)).gauge();
        if (gauge != null
                && consumers.keySet().stream().noneMatch(other -> other.key().equals(channel.key()))) {
            registry.remove(gauge);
            registry.find(PAUSED).tags(of(channel)).gauges().forEach(registry::remove);
        }
    }

    /**
     * Returns a channel's tags. The return type is {@code Iterable}, because with {@code Tags} callers would compile
     * against Micrometer 1.16 overloads that are missing at run time on 1.15.
     */
    private static Iterable<Tag> of(ChannelId channel) {
        return Tags.of("channel", channel.key());
    }

    private static Iterable<Tag> of(ChannelId channel, @Nullable Reason reason) {
        return Tags.of("channel", channel.key(), "reason", reason == null ? NONE : reason.name());
    }
}
