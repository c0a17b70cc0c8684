package io.github.flowablepubsub.relay;

import java.time.Duration;

/** @deprecated use the setters of {@code PubSubSettings} */
@Deprecated
public record RelaySettings(boolean enabled, int threads, Duration sweepInterval) {

    public static final RelaySettings DEFAULTS = new RelaySettings(true, 4, Duration.ofSeconds(5));
}
