package io.github.flowablepubsub.server.interleavings;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.helpers.PluginObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the plugin that the interleavings drive. The relay's workers would deliver several messages at once, so
 * that no run could be repeated. The interleavings stop the workers, and call the workers' delivery themselves.
 *
 * <p>Call only the supported API here, and the channel's {@code TestKitAccess} for all else. The compiler then sees a
 * rename of the channel's internals.
 */
final class PluginInternals {

    /** A Pub/Sub subscription, by its full name, and the channel that consumes it. */
    record Source(String subscription, String channel, String tenant, boolean acksAfterCorrelation) {}

    record Triggered(String instance, @Nullable String elementId) {}

    /**
     * An event as a channel would read it from a message.
     *
     * @param fields the values of the event's fields, as text
     * @param waitingInstances the instances among its first receivers. A preview calls no look-up, so a look-up has none
     */
    record Event(String key, Map<?, ?> fields, boolean byLookup, int receivers, List<String> waitingInstances) {

        boolean mayHaveReceiver() {
            return byLookup || receivers > 0;
        }
    }

    private final PluginObject runtime;
    private final PluginObject access;

    PluginInternals(ProcessEngine engine) {
        runtime = PluginObject.runtimeOf(engine);
        access = runtime.create("engine.TestKitAccess", runtime);
    }

    boolean isRunning() {
        return runtime.call("isRunning").as(Boolean.class);
    }

    void stopWorkers(Duration timeout) {
        access.call("stopWorkers", timeout);
    }

    void startWorkers() {
        access.call("startWorkers");
    }

    /** Waits until the node has attempted its committed synchronous sends. Returns false after the timeout. */
    boolean awaitSends(Duration timeout) {
        return access.call("awaitSends", timeout).as(Boolean.class);
    }

    /** Tells the plugin which due timers will fire, by their execution id. A message yields to no others. */
    void firesTimers(Predicate<String> executions) {
        access.call("firesTimers", executions);
    }

    /** Makes one delivery attempt for the oldest open message of the row's lane. */
    void deliverNext(InboxRow.Lane lane) {
        access.call("deliverNext", lane.channel(), lane.tenant(), lane.orderKey());
    }

    /** Waits until the node has loaded the deployed channels, and returns what they consume. */
    List<Source> sources() {
        return access.call("sources").elements().stream()
                .map(source -> new Source(
                        source.call("subscription").text(),
                        source.call("channel").text(),
                        source.call("tenant").text(),
                        source.call("acksAfterCorrelation").as(Boolean.class)))
                .toList();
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

    /** Returns the events of a message; empty if the channel can't read it, or filters it. */
    List<Event> preview(Source source, PubsubMessage message) {
        PluginObject channel = runtime.create("inbox.ChannelId", source.channel(), source.tenant());
        return runtime
                .call("inbox")
                .call("preview", channel, message.getData().toByteArray(), message.getAttributesMap())
                .call("events")
                .elements()
                .stream()
                .map(event -> new Event(
                        event.call("key").text(),
                        event.call("fields").as(Map.class),
                        event.call("byLookup").as(Boolean.class),
                        event.call("receiverCount").as(Integer.class),
                        event.call("receivers").elements().stream()
                                .flatMap(receiver -> Stream.ofNullable(
                                        receiver.call("instance").textOrNull()))
                                .toList()))
                .toList();
    }

    @Nullable
    String deduplicationKey(Source source, PubsubMessage message) {
        return access.call(
                        "deduplicationKey",
                        source.channel(),
                        source.tenant(),
                        message.getData().toByteArray(),
                        message.getAttributesMap())
                .textOrNull();
    }

    /** Returns the keys of the waits that would take a message, its whole key first; empty for a look-up. */
    List<String> matchKeys(Source source, PubsubMessage message) {
        return access
                .call(
                        "matchKeys",
                        source.channel(),
                        source.tenant(),
                        message.getData().toByteArray(),
                        message.getAttributesMap())
                .elements()
                .stream()
                .map(PluginObject::text)
                .toList();
    }

    /** Returns the key of an event subscription, in the form of {@link #matchKeys}. */
    String waitKey(String event, @Nullable String configuration) {
        return access.call("waitKey", event, configuration).text();
    }

    /** Returns whether the policy discards a row that keeps waiting, so that no operator gets to see it. */
    boolean discardsInTheEnd(InboxRow row) {
        return ask("discardsExpired", row, String.valueOf(row.event()))
                || (discardsLeftovers(row) && ask("isLate", row, row.id()));
    }

    boolean discardsLeftovers(InboxRow row) {
        return ask("discardsLeftovers", row, String.valueOf(row.event()));
    }

    private boolean ask(String question, InboxRow row, Object about) {
        return access.call(question, row.lane().channel(), row.lane().tenant(), about)
                .as(Boolean.class);
    }

    /** Returns whether the plugin would hold this timer behind a message that has come in time. */
    boolean holdsTimer(String jobId) {
        return access.call("holdsTimer", jobId).as(Boolean.class);
    }

    /** Reads the receivers from a row's column {@code TRIGGERED_}. */
    List<Triggered> triggered(@Nullable String column) {
        return access.call("triggered", column).elements().stream()
                .map(receiver -> new Triggered(
                        receiver.call("instance").text(),
                        receiver.call("elementId").textOrNull()))
                .toList();
    }

    boolean isStranded(String instance) {
        return runtime.call("inbox").call("search", instance).call("withoutToken").elements().stream()
                .anyMatch(stranded -> stranded.text().equals(instance));
    }
}
