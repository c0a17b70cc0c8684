package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelOptions;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MessageStore;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the event, correlation, order and deduplication keys of one message, and may be called repeatedly. The
 * channel's filter bean is not called again once it has accepted or dropped the message. The channel's
 * {@code eventFilter} is applied each time, so that a retry discards a message which a changed filter rejects.
 *
 * <p>A row has an event key only if the filter accepted the message. The delivery relies on that to know whether the
 * message has passed the filter.
 */
@Internal
public final class KeyReader {
    private final MessageReader reader;
    private @Nullable String retainedAs;
    private ReadResult.@Nullable Filtered filtered;
    private List<String> matchKeys = List.of();

    /**
     * Creates a key reader for one message.
     *
     * @param eventKey the event key of the message's row; null if the row has no event key, or the message is not
     *     stored yet
     */
    public KeyReader(MessageReader reader, @Nullable String eventKey) {
        this.reader = reader;
        this.retainedAs = eventKey;
    }

    /**
     * The result of reading a message, with the keys by which its row is correlated, ordered and deduplicated.
     *
     * @param headers the header fields that are hashed together with the body, to compare the content of duplicates
     * @param matchKeys the keys of the waits that would take the message
     */
    public record Result(
            ReadResult reading, MessageKeys keys, @Nullable String dedupKey, String headers, List<String> matchKeys) {

        /**
         * Returns whether another reading of the message gave the same keys and header fields. Of the deduplication key
         * only the presence counts, because a value that differs on each read must not cost the message its other keys.
         */
        public boolean hasKeysOf(Result other) {
            return keys.equals(other.keys)
                    && headers.equals(other.headers)
                    && matchKeys.equals(other.matchKeys)
                    && (dedupKey == null) == (other.dedupKey == null);
        }

        /** Builds the inbox row for a message with these keys. */
        public NewMessage row(
                ChannelId channel,
                Incoming message,
                InboxContent content,
                @Nullable Reason reason,
                @Nullable String error) {
            return new NewMessage(
                    channel,
                    keys.tenantId(),
                    message.messageId(),
                    keys.eventKey(),
                    keys.correlationKey(),
                    keys.orderKey(),
                    content,
                    NewMessage.hash(message.body(), headers),
                    message.orderingKey(),
                    message.publishedAt(),
                    dedupKey,
                    reason,
                    error);
        }
    }

    public static MessageStore.KeyPolicy keyPolicy(RegisteredChannel channel) {
        var policy = channel.config().policy().deduplication();
        return new MessageStore.KeyPolicy(
                policy.window(),
                policy.onConflict() == ChannelPolicy.OnConflict.IGNORE,
                message -> channel.config().isBroadcast(message.eventKey()),
                message -> channel.options().deduplication(message.eventKey()).type() == DeduplicationKey.Type.AUTO
                        && !MessageKeys.hasIdOfSend(message.attributeMap()));
    }

    /**
     * Reads the message and derives its keys. Pass an empty {@code pubsubOrderingKey} if the message has no ordering
     * key.
     */
    public Result read(RegisteredChannel channel, Incoming message, String pubsubOrderingKey) {
        ReadResult reading = filtered != null
                ? filtered
                : reader.read(
                        channel, message, retainedAs == null ? eventKey -> retainedAs = Keys.indexed(eventKey) : null);
        filtered = reading instanceof ReadResult.Filtered dropped ? dropped : null;
        Result result = result(channel, message, pubsubOrderingKey, reading);
        return takesDeduplicationKey(reading) ? result : new Result(reading, result.keys(), null, "", matchKeys);
    }

    /**
     * Returns whether a message reserves its deduplication key. An unreadable message does not, because its corrected
     * copy would be blocked. A message that {@code eventFilter} has discarded does not either, because a wanted message
     * could be blocked. A message that a bean has dropped does reserve its key, so that its copies are dropped too.
     */
    private static boolean takesDeduplicationKey(ReadResult reading) {
        return reading instanceof ReadResult.Filtered dropped
                ? dropped.condition() == null
                : !(reading instanceof ReadResult.Unreadable);
    }

    /** Returns only the keys that can be derived without reading the message's body. */
    public Result unread(RegisteredChannel channel, Incoming message, String pubsubOrderingKey) {
        return result(
                channel,
                message,
                pubsubOrderingKey,
                filtered != null ? filtered : new ReadResult.Unreadable(ErrorText.of("")));
    }

    private Result result(RegisteredChannel channel, Incoming message, String pubsubOrderingKey, ReadResult reading) {
        ChannelOptions options = channel.options();
        MessageKeys keys = MessageKeys.of(reading, message.messageId(), options.order(), pubsubOrderingKey);
        if (keys.eventKey() == null) {
            keys = new MessageKeys(retainedAs, keys.tenantId(), keys.correlationKey(), keys.orderKey());
        }
        String dedupKey = MessageKeys.dedupKey(
                reading,
                options.deduplication(keys.eventKey()),
                message.attributes(),
                () -> NewMessage.hash(message.body(), headers(channel, reading)));
        if (dedupKey != null
                && !dedupKey.startsWith(NewMessage.EVENT_ID_KEY)
                && !knowsTenant(channel.config(), reading)) {
            // The tenant is unknown, so the deduplication key could collide with that of another tenant's message.
            dedupKey = null;
        }
        matchKeys = reader.matchKeys(channel, reading);
        return new Result(reading, keys, dedupKey, dedupKey == null ? "" : headers(channel, reading), matchKeys);
    }

    /** Returns the {@link Result#matchKeys} of the last reading. */
    public List<String> matchKeys() {
        return matchKeys;
    }

    /**
     * Returns whether the read result settles the message's tenant: either the tenant is known, or the message can't
     * have one.
     */
    private static boolean knowsTenant(ChannelConfig channel, ReadResult reading) {
        if (reading instanceof ReadResult.Events) {
            return true;
        }
        boolean beanMaySetIt =
                channel.eventTransformerDelegateExpression() != null || channel.pipelineDelegateExpression() != null;
        return !beanMaySetIt && (reading instanceof ReadResult.UnknownEvent || !channel.hasTenants());
    }

    /**
     * Returns the header fields that are compared between duplicates: the fields that the event definition declares,
     * except metadata. Metadata and other attributes, such as a trace context, differ between copies.
     */
    private static String headers(RegisteredChannel channel, ReadResult reading) {
        return !(reading instanceof ReadResult.Events read)
                ? ""
                : read.events().stream()
                        .flatMap(event -> event.getPayloadInstances().stream())
                        .filter(field -> field.getEventPayloadDefinition().isHeader()
                                && !channel.config().isMetadata(field.getDefinitionName()))
                        .map(field -> field.getDefinitionName() + "=" + field.getValue())
                        .sorted()
                        .collect(Collectors.joining("\n"));
    }
}
