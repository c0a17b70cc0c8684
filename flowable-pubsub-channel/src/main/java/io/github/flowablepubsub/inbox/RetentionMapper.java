package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link FinishedMessage#message()} */
@Deprecated
public interface RetentionMapper {

    /** The components mean the same as in {@link InboxMessage}. */
    record FinishedRow(
            Long id,
            String channelKey,
            String channelTenantId,
            String tenantId,
            String messageId,
            @Nullable String eventKey,
            @Nullable String correlationKey,
            @Nullable String orderingKey,
            MessageState state,
            @Nullable String reason,
            Integer attempts,
            Integer duplicates,
            OffsetDateTime publishedAt,
            OffsetDateTime receivedAt,
            @Nullable OffsetDateTime finishedAt,
            @Nullable String finishedBy) {}
}
