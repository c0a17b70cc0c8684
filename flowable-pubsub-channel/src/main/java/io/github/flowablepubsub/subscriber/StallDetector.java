package io.github.flowablepubsub.subscriber;

import com.google.protobuf.Timestamp;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a stream that was stalled from one that was idle: its replacement brings a message that had been there before. Thread safe. */
final class StallDetector {

    private static final Logger log = LoggerFactory.getLogger(ChannelConsumer.class);

    /** A message that comes later than this after the renewal says nothing about the old stream. */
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
