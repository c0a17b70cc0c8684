package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.channel.SystemPlaceholders;
import io.github.flowablepubsub.connection.ConnectionSetup;
import io.github.flowablepubsub.connection.DefaultCredentials;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.delivery.FailureClassifier;
import io.github.flowablepubsub.events.InboxListener;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.StoreHook;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the plugin on one node, read when its engine is built. With Spring Boot set the properties {@code flowable.pubsub.*}
 * instead. A setter refuses a value out of range with an {@link IllegalArgumentException} that names the property and what is
 * allowed.
 */
public final class PubSubSettings extends DeprecatedSettings {

    ConnectionSetup connection = ConnectionSetup.fromEnvironment();
    boolean autoStart = true;
    Duration stopTimeout = Duration.ofSeconds(10);
    boolean subscriberEnabled = true;
    Duration databasePatience = Duration.ofSeconds(30);
    Duration maxSilence = Duration.ofMinutes(10);
    boolean relayEnabled = true;
    int relayThreads = 4;
    boolean elasticRelay = true;
    Duration stuckAfter = Duration.ofMinutes(1);
    Duration deliveryTimeout = Duration.ZERO;
    Duration sweepInterval = Duration.ofSeconds(5);
    boolean retentionEnabled = true;
    Duration retentionInterval = Duration.ofMinutes(1);
    Duration auditRetention = Duration.ofDays(365);
    boolean showPayload;
    long maxMessageMemory;

    @Nullable
    String consoleUrl;

    UnaryOperator<String> placeholders = new SystemPlaceholders();
    Map<String, ?> channelDefaults = Map.of();
    FailureClassifier failureClassifier = FailureClassifier.standard();
    List<InboxListener> listeners = List.of();
    Measures measures = Measures.NONE;
    Tracing tracing = Tracing.NONE;
    List<StoreHook> storeHooks = List.of();
    List<ArchiveHook> archiveHooks = List.of();

    /** How to reach Pub/Sub; by default as the environment says, see {@link PubSubConnection#fromEnvironment()}. */
    public PubSubSettings setConnection(PubSubConnection connection) {
        this.connection = this.connection.withApp(connection);
        return this;
    }

    /** Separate {@code host:port} endpoints for pulling and for publishing; null for that of the connection. */
    public PubSubSettings setEndpoints(@Nullable String subscriber, @Nullable String publisher) {
        connection = connection.withEndpoints(subscriber, publisher);
        return this;
    }

    /** How the credentials of channels that name none are chosen; by default they are those of the connection. */
    public PubSubSettings setDefaultCredentials(DefaultCredentials defaultCredentials) {
        connection = connection.withDefaultCredentials(defaultCredentials);
        return this;
    }

    /** Whether the topics and subscriptions that channels name are created if they are missing; in an emulator only. */
    public PubSubSettings setAutoCreate(boolean autoCreate) {
        connection = connection.withAutoCreate(autoCreate);
        return this;
    }

    /** The topic of each created subscription, by its short name; by default that name without {@code -sub} or {@code -subscription}. */
    public PubSubSettings setAutoCreateTopics(Map<String, String> topics) {
        connection = connection.withAutoCreateTopics(topics);
        return this;
    }

    /** Whether the plugin starts with the engine; Spring Boot's starter starts it with the application context instead. */
    public PubSubSettings setAutoStart(boolean autoStart) {
        this.autoStart = autoStart;
        return this;
    }

    /** How long a stop may wait for messages in hand. */
    public PubSubSettings setStopTimeout(Duration stopTimeout) {
        this.stopTimeout = inRange("stop-timeout", stopTimeout, "PT0.001S", "PT1H");
        return this;
    }

    /** False for a node that consumes no subscription, and only relays. */
    public PubSubSettings setSubscriberEnabled(boolean subscriberEnabled) {
        this.subscriberEnabled = subscriberEnabled;
        return this;
    }

    /** How long received messages are kept in hand while the database takes none. Then they are nacked, and consuming pauses. */
    public PubSubSettings setDatabasePatience(Duration databasePatience) {
        this.databasePatience = inRange("subscriber.database-patience", databasePatience, "PT0.001S", "PT1H");
        return this;
    }

    /** After which time without messages a stream is replaced, as it may be dead without saying so; zero for never. */
    public PubSubSettings setMaxSilence(Duration maxSilence) {
        this.maxSilence = inRange("subscriber.max-silence", maxSilence, "PT0S", "P1D");
        return this;
    }

    /** False for a node that only stores, and does not consume channels with {@code policy.ack: afterCorrelation}. */
    public PubSubSettings setRelayEnabled(boolean relayEnabled) {
        this.relayEnabled = relayEnabled;
        return this;
    }

    /**
     * Fixes how many messages are delivered at once, each with a database connection; as many again with {@code ack: afterCorrelation}.
     * Unset, the relay has 4 threads, and grows to two thirds of the connection pool while process steps block.
     */
    public PubSubSettings setRelayThreads(int relayThreads) {
        if (relayThreads < 1 || relayThreads > 256) {
            throw new IllegalArgumentException(
                    "flowable.pubsub.relay.threads is " + relayThreads + ", allowed: 1 to 256");
        }
        this.relayThreads = relayThreads;
        this.elasticRelay = false;
        return this;
    }

    /** After which time a running delivery is reported as stuck. */
    public PubSubSettings setStuckAfter(Duration stuckAfter) {
        this.stuckAfter = inRange("relay.stuck-after", stuckAfter, "PT0.1S", "P1D");
        return this;
    }

    /** After which time a running delivery is interrupted, which counts as a failure of its process; zero for never. */
    public PubSubSettings setDeliveryTimeout(Duration deliveryTimeout) {
        this.deliveryTimeout = inRange("relay.delivery-timeout", deliveryTimeout, "PT0S", "P1D");
        return this;
    }

    /** Pause between looks at the table when this node is idle. */
    public PubSubSettings setSweepInterval(Duration sweepInterval) {
        this.sweepInterval = inRange("relay.sweep-interval", sweepInterval, "PT0.1S", "PT1H");
        return this;
    }

    /** False for a node that clears and removes no finished rows. Some node has to. */
    public PubSubSettings setRetentionEnabled(boolean retentionEnabled) {
        this.retentionEnabled = retentionEnabled;
        return this;
    }

    /** Pause between two rounds of clearing and removing finished rows. What is due is decided by each channel's policy. */
    public PubSubSettings setRetentionInterval(Duration retentionInterval) {
        this.retentionInterval = inRange("retention.interval", retentionInterval, "PT1S", "P1D");
        return this;
    }

    /** How long entries of the audit trail are kept: 365 days by default. */
    public PubSubSettings setAuditRetention(Duration auditRetention) {
        this.auditRetention = inRange("retention.audit", auditRetention, "P1D", "P18000D");
        return this;
    }

    /** Whether dead-letter jobs show bodies, and errors that may quote them, to whoever may see jobs; for new jobs. */
    public PubSubSettings setShowPayload(boolean showPayload) {
        this.showPayload = showPayload;
        return this;
    }

    /** Address of the starter's console as operators reach it: dead-letter jobs lead to their message there. Null when there is none. */
    public PubSubSettings setConsoleUrl(@Nullable String consoleUrl) {
        this.consoleUrl = consoleUrl;
        return this;
    }

    /** Resolves <code>${name}</code> in channel files; by default from system properties, then from the environment. */
    public PubSubSettings setPlaceholders(UnaryOperator<String> placeholders) {
        this.placeholders = placeholders;
        return this;
    }

    /** What holds for channels whose files say nothing, by path such as {@code policy.buffer.timeToLive}. */
    public PubSubSettings setChannelDefaults(Map<String, ?> channelDefaults) {
        this.channelDefaults = channelDefaults;
        return this;
    }

    /** Tells failures of the infrastructure from those of a process; by default by the table in {@code docs/failures.md}. */
    public PubSubSettings setFailureClassifier(FailureClassifier failureClassifier) {
        this.failureClassifier = failureClassifier;
        return this;
    }

    /** Who hears of events, in this order. The engine's own dispatcher comes before them. */
    public PubSubSettings setListeners(List<InboxListener> listeners) {
        this.listeners = List.copyOf(listeners);
        return this;
    }

    /** Who hears the numbers that metrics are made of. */
    public PubSubSettings setMeasures(Measures measures) {
        this.measures = measures;
        return this;
    }

    /** Puts the correlation of a message into the trace of its publisher. */
    public PubSubSettings setTracing(Tracing tracing) {
        this.tracing = tracing;
        return this;
    }

    /** Called in this order in the transaction that stores messages. */
    public PubSubSettings setStoreHooks(List<StoreHook> storeHooks) {
        this.storeHooks = List.copyOf(storeHooks);
        return this;
    }

    /** Called in this order before finished messages lose their bodies. */
    public PubSubSettings setArchiveHooks(List<ArchiveHook> archiveHooks) {
        this.archiveHooks = List.copyOf(archiveHooks);
        return this;
    }

    /** Bytes of message bodies that this node holds at once, over all channels; 0, the default, for an eighth of the maximum heap. */
    public PubSubSettings setMaxMessageMemory(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("flowable.pubsub.max-message-memory is " + bytes
                    + " bytes, allowed: a positive size, or 0 for an eighth of the maximum heap");
        }
        this.maxMessageMemory = bytes;
        return this;
    }

    private static Duration inRange(String property, Duration value, String min, String max) {
        if (value.compareTo(Duration.parse(min)) < 0 || value.compareTo(Duration.parse(max)) > 0) {
            throw new IllegalArgumentException(
                    "flowable.pubsub." + property + " is " + value + ", allowed: " + min + " to " + max);
        }
        return value;
    }
}
