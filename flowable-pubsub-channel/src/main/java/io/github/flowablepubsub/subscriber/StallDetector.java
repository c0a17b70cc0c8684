package io.github.flowablepubsub.subscriber;

import com.google.protobuf.Timestamp;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a stalled stream from an idle one: a silent stream had stalled if its replacement receives a message
 * that was published before the renewal. Thread safe.
 */
final class StallDetector {

    private static final Logger log = LoggerFactory.getLogger(ChannelConsumer.class);

    /** How soon after a stream's renewal a message must arrive to count as evidence that the old stream had stalled. */
    private static final Duration PROMPT = Duration.ofMinutes(1);

    private final ChannelId channel;
    private final Duration maxSilence;
    private final AtomicReference<@Nullable Instant> renewal = new AtomicReference<>();
    private volatile @Nullable Instant lastStall;

    StallDetector(ChannelId channel, Duration maxSilence) {
        this.channel = channel;
        this.maxSilence = maxSilence;
    }

    void renewing() {
        renewal.set(Instant.now());
    }

    void received(Timestamp publishTime) {
        Instant renewed = renewal.getAndSet(null);
        if (renewed == null || renewed.plus(PROMPT).isBefore(Instant.now())) {
            return;
        }
        Instant published = Instant.ofEpochSecond(publishTime.getSeconds(), publishTime.getNanos());
        Duration clockSkew = maxSilence.dividedBy(10);
        if (published.plus(clockSkew).isBefore(renewed)) {
            lastStall = renewed;
            log.warn(
                    "A stream of channel {} probably stalled: it was silent for {}, and its replacement brought a message of {}."
                            + " If this recurs, check any proxy, or lower flowable.pubsub.subscriber.max-silence",
                    channel,
                    maxSilence,
                    published);
        }
    }

    @Nullable
    Instant lastStall() {
        return lastStall;
    }
}
