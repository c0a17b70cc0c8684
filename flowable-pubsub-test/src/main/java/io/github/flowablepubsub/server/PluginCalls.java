package io.github.flowablepubsub.server;

import io.github.flowablepubsub.server.helpers.PluginObject;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ProcessEngine;

/** Calls the plugin's public {@code PubSubInboxService}. */
record PluginCalls(ProcessEngine engine) {

    /** Runs the model check, and returns its errors. */
    List<String> checkModels() {
        return service().call("checkModels").elements().stream()
                .map(PluginObject::text)
                .toList();
    }

    /** Runs the model check, and returns its errors and hints, each with the entry that ignores it. */
    List<String> checkModelsWithHints() {
        return service().call("checkModelsWithHints").elements().stream()
                .map(finding -> finding.text() + " If it is intended, add "
                        + finding.call("ignoreEntry").text() + " to flowable.pubsub.model-check.ignore.")
                .toList();
    }

    MessagePreview preview(String channelKey, byte[] body, Map<String, String> attributes) {
        PluginObject service = service();
        try {
            return preview(service, channelKey, body, attributes);
        } catch (IllegalArgumentException unknownChannel) {
            // The failed preview made the node reload the deployed channels. Retry, because the key may belong to a
            // tenant's channel that the node has only just loaded.
            return preview(service, channelKey, body, attributes);
        }
    }

    private static MessagePreview preview(
            PluginObject service, String channelKey, byte[] body, Map<String, String> attributes) {
        List<PluginObject> channels = service.call("inboundChannels").elements().stream()
                .filter(id -> channelKey.equals(id.call("key").value()))
                .toList();
        PluginObject channel =
                channels.size() == 1 ? channels.get(0) : service.create("inbox.ChannelId", channelKey, "");
        PluginObject preview = service.call("preview", channel, body, attributes);
        return new MessagePreview(
                preview.call("problem").textOrNull(),
                preview.call("warning").textOrNull(),
                preview.call("correlationKey").textOrNull(),
                preview.call("events").elements().stream()
                        .map(PluginCalls::event)
                        .toList());
    }

    @SuppressWarnings("unchecked") // the cast matches the type that EditPreview.Event declares
    private static MessagePreview.Event event(PluginObject event) {
        return new MessagePreview.Event(
                String.valueOf(event.call("key").value()),
                (Map<String, String>) event.call("fields").as(Map.class),
                event.call("receivers").elements().stream()
                        .map(receiver -> new MessagePreview.Receiver(
                                String.valueOf(receiver.call("definition").value()),
                                receiver.call("instance").textOrNull(),
                                receiver.call("activity").textOrNull()))
                        .toList());
    }

    private PluginObject service() {
        return PluginObject.runtimeOf(engine).call("inbox");
    }
}
