package io.github.flowablepubsub.server;

import java.lang.reflect.InvocationTargetException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;

/**
 * Calls the plugin by reflection. This module can't depend on the plugin, because the plugin's tests depend on this
 * module.
 */
record PluginCalls(ProcessEngine engine) {

    private static final String RUNTIME = "io.github.flowablepubsub.engine.PubSubRuntime";
    private static final String CHANNEL_ID = "io.github.flowablepubsub.inbox.ChannelId";

    /** Runs the model check, and returns its errors. */
    List<?> checkModels() {
        return list(service(), "checkModels");
    }

    /** Runs the model check, and returns its errors and hints, each with the entry that ignores it. */
    List<String> checkModelsWithHints() {
        return list(service(), "checkModelsWithHints").stream()
                .map(finding -> finding + " If it is intended, add " + get(finding, "ignoreEntry")
                        + " to flowable.pubsub.model-check.ignore.")
                .toList();
    }

    MessagePreview preview(String channelKey, byte[] body, Map<String, String> attributes) {
        Object service = service();
        List<?> channels = channels(service, channelKey);
        try {
            return preview(service, channels, channelKey, body, attributes);
        } catch (IllegalArgumentException unknownChannel) {
            // The failed preview made the node reload the deployed channels. Retry, because the key may belong to a
            // tenant's channel that the node has only just loaded.
            return preview(service, channels(service, channelKey), channelKey, body, attributes);
        }
    }

    private static List<?> channels(Object service, String key) {
        return ((Collection<?>) Objects.requireNonNull(get(service, "inboundChannels")))
                .stream().filter(id -> key.equals(get(id, "key"))).toList();
    }

    private static MessagePreview preview(
            Object service, List<?> channels, String channelKey, byte[] body, Map<String, String> attributes) {
        Object preview = call(() -> {
            Class<?> id = Class.forName(CHANNEL_ID, true, service.getClass().getClassLoader());
            Object channel = channels.size() == 1
                    ? channels.get(0)
                    : id.getConstructor(String.class, String.class).newInstance(channelKey, "");
            return service.getClass()
                    .getMethod("preview", id, byte[].class, Map.class)
                    .invoke(service, channel, body, attributes);
        });
        Objects.requireNonNull(preview);
        return new MessagePreview(
                (String) get(preview, "problem"),
                (String) get(preview, "warning"),
                (String) get(preview, "correlationKey"),
                list(preview, "events").stream().map(PluginCalls::event).toList());
    }

    @SuppressWarnings("unchecked") // the casts match the types that EditPreview.Event declares
    private static MessagePreview.Event event(Object event) {
        return new MessagePreview.Event(
                String.valueOf(get(event, "key")),
                (Map<String, String>) Objects.requireNonNull(get(event, "fields")),
                list(event, "receivers").stream()
                        .map(receiver -> new MessagePreview.Receiver(
                                String.valueOf(get(receiver, "definition")),
                                (String) get(receiver, "instance"),
                                (String) get(receiver, "activity")))
                        .toList());
    }

    private Object service() {
        Object runtime = Objects.requireNonNullElse(
                        engine.getProcessEngineConfiguration().getEngineLifecycleListeners(), List.of())
                .stream()
                .filter(listener -> listener.getClass().getName().equals(RUNTIME))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Engine " + engine.getName()
                        + " runs without the Pub/Sub plugin. Add flowable-pubsub-channel, and leave it enabled"));
        return Objects.requireNonNull(get(runtime, "inbox"));
    }

    private static List<?> list(Object target, String method) {
        return (List<?>) Objects.requireNonNull(get(target, method));
    }

    private static @Nullable Object get(Object target, String method) {
        return call(() -> target.getClass().getMethod(method).invoke(target));
    }

    private interface Call {
        @Nullable
        Object run() throws ReflectiveOperationException;
    }

    private static @Nullable Object call(Call call) {
        try {
            return call.run();
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IllegalArgumentException refused) {
                throw refused;
            }
            throw new IllegalStateException("The plugin failed: " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "flowable-pubsub-test needs flowable-pubsub-channel of the same version", e);
        }
    }
}
