package io.github.flowablepubsub.operations;

import java.time.Duration;

/** @deprecated use {@code PubSubSettings.setRetentionEnabled} and {@code setRetentionInterval} */
@Deprecated
public record RetentionSettings(boolean enabled, Duration interval) {

    public static final RetentionSettings DEFAULTS = new RetentionSettings(true, Duration.ofMinutes(1));
}
