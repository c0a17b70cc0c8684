package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.KeyReader;
import io.github.flowablepubsub.delivery.correlation.EndedInstances;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.publisher.Outbox;
import io.github.flowablepubsub.reading.FixTarget;
import io.github.flowablepubsub.store.KeyedMessage;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.Triggered;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All that the test kit needs of a node beyond the supported API. The kit is built before this module, so its {@code
 * PluginInternals} calls this class by reflection. Keep the two in step.
 */
@Internal
public final class TestKitAccess {

    /** A Pub/Sub subscription, by its full name, and the channel that consumes it. */
    public record Source(String subscription, String channel, String tenant, boolean acksAfterCorrelation) {}

    /** An instance that a message has triggered, and the element that waited. */
    public record Receiver(String instance, @Nullable String elementId) {}

    private final Components node;
    private final Outbox outbox;

    public TestKitAccess(PubSubRuntime runtime) {
        node = runtime.node();
        outbox = runtime.outbox();
    }

    public void stopWorkers(Duration timeout) {
        node.relay.stop(timeout);
        node.drivenByTestKit = true;
    }

    public void startWorkers() {
        node.drivenByTestKit = false;
        node.timerExecutors.replaceWith(null);
        node.relay.start();
    }

    /** Until {@link #startWorkers}, lets a message yield only to the timers whose execution id passes this test. */
    public void firesTimers(Predicate<String> executions) {
        node.timerExecutors.replaceWith(executions);
    }

    /** Makes one delivery attempt for the oldest open message of a lane, on the caller's thread. */
    public void deliverNext(String channel, String tenant, String orderKey) {
        node.relay.deliverNext(new Lane(new ChannelId(channel, tenant), orderKey));
    }

    /** Waits until the node has attempted its committed synchronous sends. Returns false after the timeout. */
    public boolean awaitSends(Duration timeout) {
        return outbox.awaitIdle(timeout);
    }

    /** Returns whether an open message that was published before its due date holds the timer with this job id. */
    public boolean holdsTimer(String jobId) {
        return node.timerHolds.hasTimelyMessage(jobId);
    }

    /** Waits until the node has loaded the deployed channels, and returns what they consume. */
    public List<Source> sources() {
        node.refreshChannels.run();
        return node.channels.all().stream()
                .flatMap(channel -> channel.subscriptions().stream()
                        .map(subscription -> new Source(
                                subscription,
                                channel.id().key(),
                                channel.id().tenantId(),
                                channel.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION)))
                .toList();
    }

    /** Reads the receivers from a row's column {@code TRIGGERED_}. */
    public List<Receiver> triggered(@Nullable String column) {
        return Triggered.parse(column).receivers().stream()
                .map(receiver -> new Receiver(receiver.instance(), receiver.activity()))
                .toList();
    }

    /** Returns whether a message of this event is discarded, and not parked, when it expires. */
    public boolean discardsExpired(String channel, String tenant, String eventKey) {
        return channel(channel, tenant).config().policy(eventKey).parking().onNoMatch()
                == ChannelPolicy.OnNoMatch.DISCARD;
    }

    /** Returns whether the policy discards the leftovers of this event. */
    public boolean discardsLeftovers(String channel, String tenant, String eventKey) {
        return node.channels
                .find(new ChannelId(channel, tenant))
                .map(RegisteredChannel::config)
                .filter(config -> EndedInstances.makeLeftovers(config, eventKey))
                .filter(config -> config.policy(eventKey).parking().onLeftover() == ChannelPolicy.OnLeftover.DISCARD)
                .isPresent();
    }

    /** Returns whether a waiting row's instance has ended, so that the row would become a leftover. */
    public boolean isLate(String channel, String tenant, Long row) {
        return node.transactions.call(
                session -> Optional.ofNullable(session.operators().message(row))
                        .flatMap(message -> EndedInstances.of(
                                session, channel(channel, tenant).config(), message))
                        .flatMap(EndedInstances::ifLate)
                        .isPresent());
    }

    /** Returns the key by which a channel would deduplicate a message; null if the message has none. */
    public @Nullable String deduplicationKey(
            String channel, String tenant, byte[] body, Map<String, String> attributes) {
        return read(channel, tenant, body, attributes).dedupKey();
    }

    /** Returns the keys of the waits that would take a message, its whole key first; empty for a look-up. */
    public List<String> matchKeys(String channel, String tenant, byte[] body, Map<String, String> attributes) {
        return read(channel, tenant, body, attributes).matchKeys();
    }

    /** Returns the key of an event subscription, in the form of {@link #matchKeys}. */
    public String waitKey(String event, @Nullable String configuration) {
        return KeyedMessage.ofEvent(event, Objects.requireNonNullElse(configuration, MatchKeys.ANY));
    }

    private KeyReader.Result read(String channel, String tenant, byte[] body, Map<String, String> attributes) {
        return node.transactions.call(session -> {
            Incoming message = new Incoming(
                    body, attributes, "preview", null, session.inbox().now());
            return new KeyReader(node.reader.reportingTo(FixTarget.MESSAGE, warning -> {}), null)
                    .read(channel(channel, tenant), message, "");
        });
    }

    private RegisteredChannel channel(String key, String tenant) {
        return node.channels.find(new ChannelId(key, tenant)).orElseThrow();
    }
}
