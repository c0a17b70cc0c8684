package io.github.flowablepubsub.inbox;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A message for an {@link ArchiveHook}. Its content is read on demand, so that a batch of large messages fits in memory. */
public final class FinishedMessage {

    private final InboxMessage message;
    private volatile @Nullable InboxSession session;

    FinishedMessage(InboxMessage message, InboxSession session) {
        this.message = message;
        this.session = session;
    }

    /** Everything but body and attributes. */
    public InboxMessage message() {
        return message;
    }

    /** The body as it was received. Each call reads it from the database. */
    public byte[] body() {
        return content().body();
    }

    /** The Pub/Sub attributes. Each call reads them from the database. */
    public Map<String, String> attributes() {
        return content().attributeMap();
    }

    private InboxContent content() {
        InboxSession current = session;
        if (current == null) {
            throw new IllegalStateException(
                    "The transaction of " + this + " has ended; read its content before the archive hook returns");
        }
        return Objects.requireNonNull(current.operators().content(message.id()), "the row is locked");
    }

    void detach() {
        session = null;
    }

    /** @deprecated use {@link #message()} */
    @Deprecated
    public RetentionMapper.FinishedRow row() {
        return new RetentionMapper.FinishedRow(
                message.id(),
                message.channelKey(),
                message.channelTenantId(),
                message.tenantId(),
                message.messageId(),
                message.eventKey(),
                message.correlationKey(),
                message.orderingKey(),
                message.state(),
                message.reason(),
                message.attempts(),
                message.duplicates(),
                message.publishedAt(),
                message.receivedAt(),
                message.finishedAt(),
                message.finishedBy());
    }

    @Override
    public String toString() {
        return message.describe();
    }
}
