package io.github.flowablepubsub.server;

import com.google.pubsub.v1.PubsubMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the plugin that the interleavings drive. The relay's workers would deliver several messages at once, so
 * that no run could be repeated. The interleavings stop the workers, and call the workers' delivery themselves.
 */
final class PluginInternals {

    /** A Pub/Sub subscription, by its full name, and the channel that consumes it. */
    record Source(String subscription, String channel, String tenant, boolean acksAfterCorrelation) {}

    record Triggered(String instance, @Nullable String elementId) {}

    private final PluginObject runtime;
    private final PluginObject node;
    private final PluginObject relay;

    PluginInternals(ProcessEngine engine) {
        runtime = PluginObject.runtimeOf(engine);
        node = runtime.field("node");
        relay = node.field("relay");
    }

    boolean isRunning() {
        return runtime.call("isRunning").as(Boolean.class);
    }

    void stopWorkers(Duration timeout) {
        relay.call("stop", timeout);
    }

    void startWorkers() {
        relay.call("start");
    }

    /** Makes one delivery attempt for the oldest open message of the row's lane. */
    void deliverNext(InboxRow.Lane lane) {
        PluginObject channel = runtime.create("inbox.ChannelId", lane.channel(), lane.tenant());
        relay.field("delivery").call("deliver", runtime.create("inbox.Lane", channel, lane.orderKey()));
    }

    /** Waits until the node has loaded the deployed channels, and returns what they consume. */
    List<Source> sources() {
        node.field("refreshChannels").as(Runnable.class).run();
        List<Source> sources = new ArrayList<>();
        for (PluginObject channel : node.field("channels").call("all").elements()) {
            PluginObject id = channel.call("id");
            String ack = channel.call("config").call("policy").call("ack").text();
            for (PluginObject subscription : channel.call("subscriptions").elements()) {
                sources.add(new Source(
                        subscription.text(),
                        id.call("key").text(),
                        id.call("tenantId").text(),
                        ack.equals("AFTER_CORRELATION")));
            }
        }
        return sources;
    }

    /** Returns how many duplicates the consumer of a Pub/Sub subscription has dropped since it was created. */
    long duplicates(Source source) {
        return consumersOf(source)
                .mapToLong(consumer -> consumer.call("duplicates").as(Long.class))
                .sum();
    }

    boolean hasError(Source source) {
        return consumersOf(source).anyMatch(consumer -> consumer.call("error").value() != null);
    }

    private Stream<PluginObject> consumersOf(Source source) {
        return runtime.call("consumers").elements().stream()
                .filter(consumer -> consumer.call("subscription").text().equals(source.subscription()));
    }

    /** Previews a message. The preview calls no look-up, so a look-up's message may always have a receiver. */
    boolean mayHaveReceiver(Source source, PubsubMessage message) {
        PluginObject channel = runtime.create("inbox.ChannelId", source.channel(), source.tenant());
        return runtime
                .call("inbox")
                .call("preview", channel, message.getData().toByteArray(), message.getAttributesMap())
                .call("events")
                .elements()
                .stream()
                .anyMatch(event -> event.call("byLookup").as(Boolean.class)
                        || !event.call("receivers").elements().isEmpty());
    }

    /** Reads the receivers from a row's column {@code TRIGGERED_}. */
    List<Triggered> triggered(@Nullable String column) {
        return runtime.callStatic("store.Triggered", "parse", column).call("receivers").elements().stream()
                .map(receiver -> new Triggered(
                        receiver.call("instance").text(),
                        receiver.call("activity").textOrNull()))
                .toList();
    }

    boolean isStranded(String instance) {
        return runtime.call("inbox").call("search", instance).call("withoutToken").elements().stream()
                .anyMatch(stranded -> stranded.text().equals(instance));
    }
}
