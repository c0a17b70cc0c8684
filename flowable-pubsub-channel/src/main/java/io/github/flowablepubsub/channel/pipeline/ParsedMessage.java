package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import org.jspecify.annotations.Nullable;

/**
 * A message that has passed its channel's filter, and is parsed on first use. The steps of a delivery attempt share
 * this object, so that they parse the body only once. Confined to one thread.
 */
@Internal
public final class ParsedMessage {

    private final MessageReader reader;
    private final EventDefinitions definitions;
    private final RegisteredChannel channel;
    private final Incoming message;

    /** The result of every read, if {@link #readAs} has fixed it; otherwise null. */
    private ReadResult.@Nullable UnknownEvent fixed;

    private @Nullable ReadResult result;

    /** The value of {@link EventDefinitions#changes} before the message was read. */
    private long changes;

    ParsedMessage(MessageReader reader, EventDefinitions definitions, RegisteredChannel channel, Incoming message) {
        this.reader = reader;
        this.definitions = definitions;
        this.channel = channel;
        this.message = message;
    }

    /** Returns a copy whose {@link #result} stays this unknown event, even if the event is deployed meanwhile. */
    public ParsedMessage readAs(ReadResult.UnknownEvent unknown) {
        ParsedMessage copy = new ParsedMessage(reader, definitions, channel, message);
        copy.fixed = unknown;
        return copy;
    }

    public RegisteredChannel channel() {
        return channel;
    }

    public Incoming incoming() {
        return message;
    }

    /**
     * Returns what {@link MessageReader#readUnfiltered} would return now. Reads the message again only if its event
     * definition may have changed.
     */
    public ReadResult result() {
        if (fixed != null) {
            return fixed;
        } else if (result == null || !isCurrent(result)) {
            changes = definitions.changes();
            result = reader.readUnfiltered(channel, message);
        }
        return result;
    }

    /**
     * Reads the message with {@link MessageReader#readWithBody}. The result is not cached, so a claim check fetches the
     * body on each call.
     */
    public ReadResult resultWithBody() {
        return reader.readWithBody(channel, message);
    }

    private boolean isCurrent(ReadResult known) {
        if (!(known instanceof ReadResult.Events read) || !keepsEventKey(channel.config())) {
            return false; // Only reading the message again would show which event definition applies.
        }
        read.events().forEach(definitions::modelOf); // increments changes() if a definition has changed
        return changes == definitions.changes();
    }

    /** Returns whether the channel has no transformer or pipeline bean, which could change an event's key or tenant. */
    private static boolean keepsEventKey(ChannelConfig config) {
        return config.eventTransformerDelegateExpression() == null && config.pipelineDelegateExpression() == null;
    }
}
