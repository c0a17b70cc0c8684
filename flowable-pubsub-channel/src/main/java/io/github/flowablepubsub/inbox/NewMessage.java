package io.github.flowablepubsub.inbox;

import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message to store. Its keys are frozen from here on; null where they can't be read.
 *
 * @param bodyHash SHA-256 of the body; where header payload counts for its deduplication key the second half is of that
 * @param dedupKey by which it is the same as another message; null when it has none
 * @param reason why it is parked, or discarded by its filter, as soon as it is stored; null when it is to be delivered
 * @param error what a person should read then
 */
public record NewMessage(
        ChannelId channel,
        String tenantId,
        String messageId,
        @Nullable String eventKey,
        @Nullable String correlationKey,
        String orderKey,
        InboxContent content,
        String bodyHash,
        @Nullable String orderingKey,
        OffsetDateTime publishedAt,
        @Nullable String dedupKey,
        @Nullable Reason reason,
        @Nullable String error) {

    /**
     * Begins the deduplication key of an event that has an id. The id alone decides: an event that is published again may have another
     * body, as its job evaluates the parameters anew.
     */
    public static final String EVENT_ID_KEY = "event id ";

    /** 128 bits, which are enough to tell bodies apart. */
    private static final int HALF_HASH = 32;

    /** Makes its {@link #bodyHash}, of its body and of the headers that another message with its key should have, too. */
    public static String hash(byte[] body, String headers) {
        String hash = Keys.sha256(body);
        return headers.isEmpty()
                ? hash
                : hash.substring(0, HALF_HASH)
                        + Keys.sha256(headers.getBytes(StandardCharsets.UTF_8)).substring(HALF_HASH);
    }

    /** Whether the message with this {@link #bodyHash} has the same body, whatever its headers. */
    boolean hasBodyOf(@Nullable String otherHash) {
        return otherHash != null && bodyHash.regionMatches(0, otherHash, 0, HALF_HASH);
    }

    /** The same message with other keys. */
    NewMessage with(String id, @Nullable String key, @Nullable Reason why, @Nullable String text) {
        return new NewMessage(
                channel,
                tenantId,
                id,
                eventKey,
                correlationKey,
                orderKey,
                content,
                bodyHash,
                orderingKey,
                publishedAt,
                key,
                why,
                text);
    }

    public MessageState state() {
        if (reason == Reason.FILTERED) {
            return MessageState.DISCARDED;
        }
        return reason == null ? MessageState.OPEN : MessageState.PARKED;
    }

    public Lane lane() {
        return new Lane(channel, orderKey);
    }

    /** The Pub/Sub attributes. */
    public Map<String, String> attributeMap() {
        return content.attributeMap();
    }

    /** @deprecated use {@link #channel()} */
    @Deprecated
    public String channelKey() {
        return channel.key();
    }

    /** @deprecated use {@link #channel()} */
    @Deprecated
    public String channelTenantId() {
        return channel.tenantId();
    }

    /** @deprecated use {@link #content()} */
    @Deprecated
    public Payload payload() {
        return new Payload(content.text(), content.bytes());
    }

    /** @deprecated use {@link #content()} */
    @Deprecated
    public String attributes() {
        return content.attributes();
    }

    /** @deprecated use {@link #reason()} and {@link #error()} */
    @Deprecated
    public @Nullable String conflict() {
        return reason == Reason.DUPLICATE_CONFLICT ? error : null;
    }
}
