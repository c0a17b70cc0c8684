package io.github.flowablepubsub.store;

import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import org.jspecify.annotations.Nullable;

/** Deduplication helpers for {@link NewMessage}. They live here because that record is public API. */
final class NewMessages {

    private NewMessages() {}

    /** Returns whether two hashes stand for one body. Their second halves may cover header fields. */
    static boolean haveSameBody(String hash, @Nullable String otherHash) {
        return otherHash != null && hash.regionMatches(0, otherHash, 0, hash.length() / 2);
    }

    /** Returns the hash that the message would have with another body, and its own header fields. */
    static String hashWith(NewMessage message, byte[] body) {
        String own = message.bodyHash();
        String other = Keys.sha256(body);
        int half = own.length() / 2;
        boolean hasHeaders = !own.equals(Keys.sha256(message.content().body()));
        return hasHeaders ? other.substring(0, half) + own.substring(half) : other;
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
