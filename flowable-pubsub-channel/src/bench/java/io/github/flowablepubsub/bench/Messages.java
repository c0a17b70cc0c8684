package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.store.MessageStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** Creates and stores inbox messages as the consumer would, but without Pub/Sub. */
final class Messages {

    private static final MessageStore.KeyPolicy KEY_POLICY =
            new MessageStore.KeyPolicy(Duration.ZERO, /* ignoreConflicts= */ false, message -> false);

    static final ChannelId CHANNEL = new ChannelId(Models.CHANNEL, "");

    private static final AtomicLong IDS = new AtomicLong();
    private static final OffsetDateTime START = OffsetDateTime.parse("2026-01-01T00:00:00Z");
    private static final int BATCH = 500;

    private Messages() {}

    /** Returns attributes that no other message has, so that an order's next message is no suspected resend. */
    static Map<String, String> newEvent() {
        return Map.of("serial", Long.toString(IDS.incrementAndGet()));
    }

    /** Returns the order's completion message, with a later publish time than all previous messages. */
    static NewMessage completion(String order) {
        long id = IDS.incrementAndGet();
        byte[] body = Models.completion(order).getBytes(StandardCharsets.UTF_8);
        return new NewMessage(
                CHANNEL,
                "",
                Long.toString(id),
                Models.EVENT_KEY,
                order,
                order,
                InboxContent.of(body, newEvent()),
                Keys.sha256(body),
                null,
                START.plusNanos(1000 * id),
                null,
                null,
                null);
    }

    /** Returns each order's key {@code each} times, shuffled with a fixed seed. */
    static List<String> mixed(int orders, int each) {
        List<String> keys = new ArrayList<>();
        for (int order = 0; order < orders; order++) {
            keys.addAll(Collections.nCopies(each, "A" + order));
        }
        Collections.shuffle(keys, new Random(42));
        return keys;
    }

    static void store(MessageStore store, List<String> orders) {
        for (int from = 0; from < orders.size(); from += BATCH) {
            List<String> part = orders.subList(from, Math.min(from + BATCH, orders.size()));
            store.store(CHANNEL, part.stream().map(Messages::completion).toList(), KEY_POLICY);
        }
    }
}
