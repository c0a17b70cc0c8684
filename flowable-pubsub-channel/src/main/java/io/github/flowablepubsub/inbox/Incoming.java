package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message as a channel's pipeline reads it. It is identical whether it comes from Pub/Sub or from its inbox row.
 *
 * @param attributes the Pub/Sub attributes, including those that the client library adds
 * @param orderingKey the Pub/Sub ordering key; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared, so the array's identity equality does no harm
public record Incoming(
        byte[] body,
        Map<String, String> attributes,
        String messageId,
        @Nullable String orderingKey,
        OffsetDateTime publishedAt) {}
