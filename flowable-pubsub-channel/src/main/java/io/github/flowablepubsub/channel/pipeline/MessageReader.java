package io.github.flowablepubsub.channel.pipeline;

import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.FixTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/**
 * Turns messages into events, following the steps of Flowable's inbound pipeline and using the beans that the channel
 * file names.
 */
@Internal
public final class MessageReader {

    private final MessageReading.Context context;
    private final Supplier<ChannelWarnings> newWarnings;

    /** The warnings of each channel, keyed by the identity of its model, so that a redeployed channel warns again. */
    private final Map<PubSubInboundChannelModel, ChannelWarnings> warnings =
            new MapMaker().weakKeys().makeMap();

    public MessageReader(EventDefinitions definitions, DelegateExpressions beans, SchemaRevisions.Service schemas) {
        this(
                new MessageReading.Context(definitions, beans, new SchemaRevisions(schemas), FixTarget.PUBLISHER),
                ChannelWarnings::logged);
    }

    private MessageReader(MessageReading.Context context, Supplier<ChannelWarnings> newWarnings) {
        this.context = context;
        this.newWarnings = newWarnings;
    }

    /**
     * Returns a reader for a message that somebody has typed, whose advice is worded for {@code target}. It passes its
     * warnings to {@code hints} instead of logging them. A warning that is logged only once is therefore still logged
     * for a later, real message.
     */
    public MessageReader reportingTo(FixTarget target, Consumer<String> hints) {
        return new MessageReader(
                new MessageReading.Context(context.definitions(), context.beans(), context.revisions(), target),
                () -> ChannelWarnings.collected(hints));
    }

    /** Returns the keys of the waits that would take a message, the whole correlation key first. */
    public List<String> matchKeys(RegisteredChannel channel, ReadResult reading) {
        return WaitKeys.of(channel.config(), reading, context.definitions());
    }

    public SchemaRevisions revisions() {
        return context.revisions();
    }

    /** Invalidates the cached event definitions, so that later reads use those that are deployed now. */
    public void refresh() {
        context.definitions().refresh();
    }

    /**
     * Reads a message into events. An unreadable message is a normal result, not an exception.
     *
     * @throws RuntimeException if the database failed, which does not make the message unreadable.
     *     {@link OutOfMemoryError} and {@link LinkageError} are thrown for the same reason, even if a bean has wrapped
     *     them
     * @throws SchemaUnavailableException if the message's schema revision is not available yet
     */
    public ReadResult read(RegisteredChannel channel, Incoming message) {
        return read(channel, message, eventKey -> {});
    }

    /**
     * Reads a message, and reports the verdict of the channel's filter bean.
     *
     * @param retained gets the event key as soon as the filter bean has accepted the message; null to skip the bean
     */
    public ReadResult read(RegisteredChannel channel, Incoming message, @Nullable Consumer<String> retained) {
        return reading(channel, message, false).run(true, retained);
    }

    /** Reads a message that has passed the channel's filters before, without applying the filters again. */
    public ReadResult readUnfiltered(RegisteredChannel channel, Incoming message) {
        return reading(channel, message, false).run(false, null);
    }

    /** Returns a wrapper that calls {@link #readUnfiltered} on first use, and caches the result. */
    public ParsedMessage parseOnce(RegisteredChannel channel, Incoming message) {
        return new ParsedMessage(this, context.definitions(), channel, message);
    }

    private MessageReading reading(RegisteredChannel channel, Incoming message, boolean fetched) {
        ChannelWarnings ofChannel = warnings.computeIfAbsent(channel.model(), any -> newWarnings.get());
        return new MessageReading(context, channel, ofChannel, message, fetched);
    }

    /**
     * Reads a message that has passed the filter. If the channel has a {@link ClaimCheck}, first fetches the external
     * body that the message refers to.
     *
     * @throws FlowableException if the body can't be fetched now
     */
    public ReadResult readWithBody(RegisteredChannel channel, Incoming message) {
        String expression = channel.config().claimCheckDelegateExpression();
        return expression == null
                ? readUnfiltered(channel, message)
                : reading(channel, fetch(channel, expression, message), true).run(false, null);
    }

    private Incoming fetch(RegisteredChannel channel, String claimCheck, Incoming message) {
        try {
            byte[] body = context.beans()
                    .findForDelivery(channel.id().key(), "claimCheckDelegateExpression", claimCheck, ClaimCheck.class)
                    .fetch(message.body(), message.attributes());
            return new Incoming(
                    body, message.attributes(), message.messageId(), message.orderingKey(), message.publishedAt());
        } catch (IOException | RuntimeException e) {
            throw new FlowableException(
                    "The body that message " + message.messageId() + " of channel " + channel.id()
                            + " refers to can't be fetched",
                    e);
        }
    }
}
