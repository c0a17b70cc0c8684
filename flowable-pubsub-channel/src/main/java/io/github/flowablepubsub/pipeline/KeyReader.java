package io.github.flowablepubsub.pipeline;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelOptions;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MessageStore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of one message, repeatedly if necessary. The channel's filter is called only until it gives a verdict.
 *
 * <p>A row has an event key only if the filter accepted its message. The delivery relies on this to know the verdict.
 */
@Internal
public final class KeyReader {
    private final MessageReader reader;
    private @Nullable String retainedAs;
    private boolean filtered;

    /**
     * Creates a key reader for one message.
     *
     * @param eventKey the event key of the message's row; null if it has none, or is not stored yet
     */
    public KeyReader(MessageReader reader, @Nullable String eventKey) {
        this.reader = reader;
        this.retainedAs = eventKey;
    }

    /**
     * The result of reading a message, with the keys by which its row is correlated, ordered and deduplicated.
     *
     * @param headers the header fields that count for deduplication
     */
    public record Result(ReadResult reading, MessageKeys keys, @Nullable String dedupKey, String headers) {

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
        return new MessageStore.KeyPolicy(policy.window(), policy.onConflict() == ChannelPolicy.OnConflict.IGNORE);
    }

    /** Reads the message and derives its keys. Pass an empty {@code orderingKey} if it has no Pub/Sub ordering key. */
    public Result read(RegisteredChannel channel, Incoming message, String orderingKey) {
        ReadResult reading;
        if (filtered) {
            reading = new ReadResult.Filtered();
        } else if (retainedAs != null) {
            reading = reader.readUnfiltered(channel, message);
        } else {
            reading = reader.read(channel, message, eventKey -> retainedAs = Keys.indexed(eventKey));
        }
        filtered = reading instanceof ReadResult.Filtered;
        return result(channel, message, orderingKey, reading);
    }

    /** Returns only the keys that can be derived without reading the message's body. */
    public Result unread(RegisteredChannel channel, Incoming message, String orderingKey) {
        return result(
                channel, message, orderingKey, filtered ? new ReadResult.Filtered() : new ReadResult.Unreadable(""));
    }

    private Result result(RegisteredChannel channel, Incoming message, String orderingKey, ReadResult reading) {
        ChannelOptions options = channel.options();
        MessageKeys keys = MessageKeys.of(reading, message.messageId(), options.order(), orderingKey);
        if (keys.eventKey() == null) {
            keys = new MessageKeys(retainedAs, keys.tenantId(), keys.correlationKey(), keys.orderKey());
        }
        String dedupKey = MessageKeys.dedupKey(reading, options.deduplication(), message.attributes());
        return new Result(reading, keys, dedupKey, dedupKey == null ? "" : headers(channel, reading));
    }

    /**
     * Returns the header fields that count for deduplication: those that the event definition declares, except
     * metadata. Metadata and other attributes, such as a trace context, differ between copies.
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
