package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Incoming;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces deliveries and publishing as Micrometer observations. A delivery's parent is the trace context in the
 * message's attributes, such as {@code traceparent}, with or without the prefix that Google's client library adds.
 * Spans have OpenTelemetry's messaging attributes for {@code gcp_pubsub}.
 */
record ObservationTracing(ObservationRegistry registry) implements Tracing {

    static final String NAME = "flowable.pubsub.deliver";
    static final String PUBLISH = "flowable.pubsub.publish";

    private static final String GOOGLE = "googclient_";
    private static final String ORDERING_KEY = "messaging.gcp_pubsub.message.ordering_key";
    private static final String ERROR_TYPE = "error.type";

    /**
     * Replaces the real exception in a span, and carries only its class name. The real exception's text may quote the
     * message body, and many people can read spans.
     */
    private static final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FailedException(Throwable failure) {
            super(failure.getClass().getName(), null, false, false);
        }
    }

    @Override
    public <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work) {
        return observe(delivery(channel, messageId, attributes), work);
    }

    @Override
    public <T> T correlate(ChannelId channel, List<String> subscriptions, Incoming message, Supplier<T> work) {
        Observation delivery = delivery(channel, message.messageId(), message.attributes());
        // Name the Pub/Sub subscription only if the channel has just one. The inbox does not record which subscription
        // a message came from.
        if (subscriptions.size() == 1) {
            add(delivery, "messaging.destination.name", shortName(subscriptions.get(0)));
            add(delivery, "messaging.destination.subscription.name", shortName(subscriptions.get(0)));
        }
        add(delivery, ORDERING_KEY, message.orderingKey());
        return observe(delivery, work);
    }

    private Observation delivery(ChannelId channel, String messageId, Map<String, String> attributes) {
        Observation delivery = Observation.createNotStarted(NAME, () -> context(attributes), registry)
                .contextualName(channel.key() + " process");
        describe(delivery, channel.key(), "process");
        add(delivery, "messaging.message.id", messageId);
        return delivery;
    }

    private static <T> T observe(Observation observation, Supplier<T> work) {
        observation.start();
        Observation.Scope scope = observation.openScope();
        try {
            return work.get();
        } catch (RuntimeException | Error e) {
            add(observation, ERROR_TYPE, e.getClass().getName());
            observation.error(new FailedException(e));
            throw e;
        } finally {
            scope.close();
            observation.stop();
        }
    }

    @Override
    public void publish(String channel, Map<String, String> attributes, Runnable work) {
        publish(channel, "", "", attributes, work);
    }

    @Override
    public void publish(
            String channel, String topic, String orderingKey, Map<String, String> attributes, Runnable work) {
        SenderContext<Map<String, String>> context = new SenderContext<>((to, name, value) -> {
            if (to != null) {
                to.put(name, value);
            }
        });
        context.setCarrier(attributes);
        context.setRemoteServiceName("Google Cloud Pub/Sub");
        Observation send =
                Observation.createNotStarted(PUBLISH, () -> context, registry).contextualName(channel + " publish");
        describe(send, channel, "send");
        add(send, "messaging.destination.name", shortName(topic));
        add(send, ORDERING_KEY, orderingKey);
        send.observe(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                add(send, ERROR_TYPE, e.getClass().getName());
                throw e;
            }
        });
    }

    private static void describe(Observation observation, String channel, String operation) {
        observation.lowCardinalityKeyValue("channel", channel);
        add(observation, "messaging.system", "gcp_pubsub");
        add(observation, "messaging.operation.name", operation);
        add(observation, "messaging.operation.type", operation);
    }

    /**
     * Adds a span attribute, unless the value is empty. Marks it as high-cardinality, because a low-cardinality
     * attribute would also become a tag of the observation's timer.
     */
    private static void add(Observation observation, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            observation.highCardinalityKeyValue(name, value);
        }
    }

    private static String shortName(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    private static ReceiverContext<Map<String, String>> context(Map<String, String> attributes) {
        ReceiverContext<Map<String, String>> context =
                new ReceiverContext<>(ObservationTracing::attribute, Kind.CONSUMER);
        context.setCarrier(attributes);
        context.setRemoteServiceName("Google Cloud Pub/Sub");
        return context;
    }

    private static @Nullable String attribute(Map<String, String> attributes, String name) {
        String plain = attributes.get(name);
        return plain == null ? attributes.get(GOOGLE + name) : plain;
    }
}
