package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.FixTarget;
import io.github.flowablepubsub.reading.SchemaDecoder;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.support.LogLimit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.model.EventPayload;
import org.slf4j.Logger;

/**
 * Detects signs that a channel reads messages with the wrong Protobuf type. Decoding with the wrong type rarely throws,
 * because binary Protobuf does not name its type, and absent fields have defaults. One instance serves one deployed
 * channel. Thread safe.
 */
final class ProtobufChecks {
    private final Logger log;
    private final LogLimit<String> onlyDefaults = LogLimit.once();

    /** The deployed events that an attribute has named, and that have no type of their own. */
    private final Set<String> ofMainType = ConcurrentHashMap.newKeySet();

    ProtobufChecks(Logger log) {
        this.log = log;
    }

    /** Throws if an attribute names a deployed event that may need another type than the main one. */
    void checkMessageType(RegisteredChannel channel, SchemaDecoder decoder, Incoming message, String eventKey) {
        String attribute = channel.config().eventKeyAttribute();
        if (attribute == null
                || !message.attributes().containsKey(attribute)
                || decoder.events().containsKey(eventKey)) {
            return;
        }
        ofMainType.add(eventKey);
        if (!eventKey.equals(channel.config().fixedEvent())) {
            decoder.requireMessageType(eventKey, message.attributes(), ofMainType.size() > 1);
        }
    }

    /**
     * Checks a body that sets no field of its Protobuf type. Such a message may be valid, so this method throws only if
     * a default value would become the correlation key, and otherwise at most warns.
     *
     * @param fetched whether a claim check has fetched the body; before that, the message need not have any field
     */
    void checkDefaults(
            RegisteredChannel channel,
            Incoming message,
            String eventKey,
            List<EventPayloadInstance> payload,
            boolean fetched) {
        List<EventPayload> ofBody = payload.stream()
                .map(EventPayloadInstance::getEventPayloadDefinition)
                .filter(field -> !field.isHeader() && !field.isFullPayload())
                .toList();
        String cause = "body is empty, or sets no field of the channel's Protobuf message type";
        Function<FixTarget, String> fix = target -> "Fix the " + target.or(", or check schema.messageType");
        for (EventPayload field : ofBody) {
            if (field.isCorrelationParameter()) {
                throw new UnreadableException(target -> "The " + cause + ", so it lacks correlation parameter "
                        + field.getName() + ". " + fix.apply(target));
            }
        }
        boolean reference = channel.config().claimCheckDelegateExpression() != null && !fetched;
        if (!ofBody.isEmpty() && !reference && onlyDefaults.allows(eventKey)) {
            log.warn(
                    "Message {} of channel {} has only defaults for event {}: its {}. {}. This is logged once",
                    message.messageId(),
                    channel.id(),
                    eventKey,
                    cause,
                    fix.apply(FixTarget.PUBLISHER));
        }
    }
}
