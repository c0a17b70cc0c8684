package io.github.flowablepubsub.mirror;

import java.time.Duration;

/** @deprecated use {@code PubSubSettings.setShowPayload}. The interval is ignored: jobs follow their rows at the sweep interval */
@Deprecated
public record MirrorSettings(boolean showPayload, Duration interval) {

    public static final MirrorSettings DEFAULTS = new MirrorSettings(false, Duration.ofSeconds(8));

    public MirrorSettings withShowPayload(boolean show) {
        return new MirrorSettings(show, interval);
    }
}
