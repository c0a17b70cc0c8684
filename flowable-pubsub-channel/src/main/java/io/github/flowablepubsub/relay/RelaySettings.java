package io.github.flowablepubsub.relay;

import java.time.Duration;

/**
 * The relay settings of a node, in the form that earlier releases took.
 *
 * @deprecated use the setters of {@code PubSubSettings}
 */
@Deprecated
public record RelaySettings(boolean enabled, int threads, Duration sweepInterval) {

    /** The default settings: the relay is enabled, has 4 threads and polls every 5 seconds. */
    public static final RelaySettings DEFAULTS = new RelaySettings(true, 4, Duration.ofSeconds(5));
}
