package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;

/**
 * A setting that a log line or an error refers to. {@code toString()} returns the name under which this application
 * configures the setting: the Spring property if the starter is present, and otherwise the setter of
 * {@code PubSubSettings}.
 */
@Internal
public enum Setting {
    AUDIT_RETENTION("retention.audit", "setAuditRetention"),
    AUTO_CREATE("auto-create.enabled", "setAutoCreate"),
    DATABASE_PATIENCE("subscriber.database-patience", "setDatabasePatience"),
    DELIVERY_TIMEOUT("relay.delivery-timeout", "setDeliveryTimeout"),
    EMULATOR_HOST("emulator-host", "setConnection"),
    ENDPOINT("endpoint", "setConnection"),
    MAX_MESSAGE_MEMORY("max-message-memory", "setMaxMessageMemory"),
    MAX_SILENCE("subscriber.max-silence", "setMaxSilence"),
    MODEL_CHECK_IGNORE("model-check.ignore", "setModelCheckIgnore"),
    MODEL_CHECK_MODE("model-check.mode", "setModelCheckMode"),
    PROJECT("project-id", "setConnection"),
    RELAY_ENABLED("relay.enabled", "setRelayEnabled"),
    RELAY_THREADS("relay.threads", "setRelayThreads"),
    RETENTION_INTERVAL("retention.interval", "setRetentionInterval"),
    SHOW_PAYLOAD("admin.show-payload", "setShowPayload"),
    STOP_TIMEOUT("stop-timeout", "setStopTimeout"),
    STUCK_AFTER("relay.stuck-after", "setStuckAfter"),
    SWEEP_INTERVAL("relay.sweep-interval", "setSweepInterval");

    private static final boolean HAS_STARTER =
            Setting.class.getResource("/io/github/flowablepubsub/starter/PubSubProperties.class") != null;

    private final String property;
    private final String setter;

    Setting(String property, String setter) {
        this.property = property;
        this.setter = setter;
    }

    @Override
    public String toString() {
        return HAS_STARTER ? "flowable.pubsub." + property : "PubSubSettings." + setter;
    }
}
