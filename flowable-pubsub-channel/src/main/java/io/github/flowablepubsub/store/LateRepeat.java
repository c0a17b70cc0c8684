package io.github.flowablepubsub.store;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.store.InboxMapper.Holder;
import io.github.flowablepubsub.support.Micros;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An equal CloudEvent that was published later than a client retries. Its publisher may use one id for separate events,
 * as a nightly job does. So it is not dropped, but stored under {@link Suspicion}.
 *
 * @param key the derived deduplication key that it holds
 * @param original the message that it repeats
 */
@Internal
public record LateRepeat(String key, Holder original) {

    /** How long Google's client retries a publish, in microseconds. {@code CopyMapper.xml} repeats the number. */
    private static final long RETRY_PERIOD = TimeUnit.MINUTES.toMicros(10);

    static boolean isWithinRetries(NewMessage message, OffsetDateTime other) {
        return Math.abs(Micros.of(message.publishedAt()) - Micros.of(other)) <= RETRY_PERIOD;
    }

    /** Returns the key that a late repeat takes. All that were published in one period share it. */
    static String key(NewMessage message) {
        return key(message, 0);
    }

    /** Returns the keys of all late repeats of which a message may be a retry, its own first. */
    static List<String> nearbyKeys(NewMessage message) {
        return List.of(key(message, 0), key(message, -1), key(message, 1));
    }

    private static String key(NewMessage message, int periodsLater) {
        long period = Math.floorDiv(Micros.of(message.publishedAt()), RETRY_PERIOD) + periodsLater;
        // Stored format: never change.
        return Keys.column(message.dedupKey() + "#" + message.bodyHash() + "#late " + period);
    }

    /** Returns the error of a late repeat that is parked at once. */
    static String error(Holder original) {
        return "It has the CloudEvents id and the content of message " + original.messageId()
                + ". If it is no resend, retry it. " + Suspicion.OPT_OUT;
    }

    /** Records the suspicion on rows that were just inserted. Their originals may have been inserted with them. */
    static void link(InboxSession session, ChannelId channel, List<LateRepeat> repeats) {
        for (List<LateRepeat> some : Lists.partition(repeats, MessageStore.MAX_BATCH)) {
            List<String> keys = some.stream()
                    .flatMap(repeat -> Stream.of(repeat.key, repeat.original.dedupKey()))
                    .distinct()
                    .toList();
            Map<String, Long> rows = new HashMap<>();
            session.inbox()
                    .keyHolders(channel, keys, /* window= */ 0)
                    .forEach(holder -> rows.put(holder.dedupKey(), holder.rowId()));
            for (LateRepeat repeat : some) {
                Long known = repeat.original.rowId();
                session.copies()
                        .link(
                                Objects.requireNonNull(rows.get(repeat.key)),
                                known != null ? known : rows.get(repeat.original.dedupKey()),
                                null);
            }
        }
    }
}
