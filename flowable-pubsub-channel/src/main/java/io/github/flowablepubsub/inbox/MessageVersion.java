package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Micros;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** Computes {@link InboxMessage#version()} from the columns of a row. */
@Internal
public final class MessageVersion {
    private static final int LENGTH = 10;

    private MessageVersion() {}

    /**
     * Returns a row's version. A failing or waiting message is attempted again and again, so its version names the
     * series of attempts, which every repair ends. Failures of the infrastructure have no start time, so the end of
     * the time to live names their series.
     */
    public static String of(
            MessageState state,
            @Nullable String reason,
            int attempts,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable OffsetDateTime failedSince,
            @Nullable OffsetDateTime waitingSince) {
        boolean attempted = !state.isOutOfQueue() && attempts > 0;
        String progress;
        if (attempted && (failedSince != null || waitingSince != null)) {
            progress = "since " + micros(failedSince) + " " + micros(waitingSince);
        } else if (attempted && expiresAt != null) {
            progress = "until " + micros(expiresAt);
        } else {
            progress = attempts + " " + micros(nextAttempt);
        }
        return Keys.sha256((state + " " + reason + " " + progress).getBytes(StandardCharsets.UTF_8))
                .substring(0, LENGTH);
    }

    private static long micros(@Nullable OffsetDateTime time) {
        return time == null ? -1 : Micros.of(time);
    }
}
