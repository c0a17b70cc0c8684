package io.github.flowablepubsub.store;

import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import org.jspecify.annotations.Nullable;

/** What deduplication does with a {@link NewMessage}. It is kept apart, because that record is API. */
final class NewMessages {

    private NewMessages() {}

    /** Compares only the first half of two body hashes: the second half may cover header fields. */
    static boolean hasBodyOf(NewMessage message, @Nullable String otherHash) {
        String hash = message.bodyHash();
        return otherHash != null && hash.regionMatches(0, otherHash, 0, hash.length() / 2);
    }

    /** Returns a copy with another id, deduplication key, reason and error. */
    static NewMessage with(
            NewMessage message, String id, @Nullable String dedupKey, @Nullable Reason reason, @Nullable String error) {
        return new NewMessage(
                message.channel(),
                message.tenantId(),
                id,
                message.eventKey(),
                message.correlationKey(),
                message.orderKey(),
                message.content(),
                message.bodyHash(),
                message.orderingKey(),
                message.publishedAt(),
                dedupKey,
                reason,
                error);
    }
}
