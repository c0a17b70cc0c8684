package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.ChannelId;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces deliveries and publishing as Micrometer observations. A delivery's parent is the trace context in the
 * message's attributes, such as {@code traceparent}, with or without the prefix that Google's client library adds.
 */
final class ObservationTracing implements Tracing {

    static final String NAME = "flowable.pubsub.deliver";
    static final String PUBLISH = "flowable.pubsub.publish";

    private static final String GOOGLE = "googclient_";

    /**
     * Stands in for a failure in a span, with only its class name, because its message may quote the body and spans are
     * widely readable.
     */
    private static final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FailedException(Throwable failure) {
            super(failure.getClass().getName(), null, false, false);
        }
    }

    private final ObservationRegistry registry;

    ObservationTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work) {
        Observation observation = Observation.createNotStarted(NAME, () -> context(attributes), registry)
                .contextualName(channel.key() + " process")
                .lowCardinalityKeyValue("channel", channel.key())
                .highCardinalityKeyValue("messaging.message.id", messageId)
                .start();
        Observation.Scope scope = observation.openScope();
        try {
            return work.get();
        } catch (RuntimeException | Error e) {
            observation.error(new FailedException(e));
            throw e;
        } finally {
            scope.close();
            observation.stop();
        }
    }

    @Override
    public void publish(String channel, Map<String, String> attributes, Runnable work) {
        SenderContext<Map<String, String>> context = new SenderContext<>((to, name, value) -> {
            if (to != null) {
                to.put(name, value);
            }
        });
        context.setCarrier(attributes);
        context.setRemoteServiceName("Google Cloud Pub/Sub");
        Observation.createNotStarted(PUBLISH, () -> context, registry)
                .contextualName(channel + " publish")
                .lowCardinalityKeyValue("channel", channel)
                .observe(work);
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
