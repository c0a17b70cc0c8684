package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * What an operator did. It never holds a body, and outlives the message's row.
 *
 * @param actor null if unknown, as for a dead-letter job that was moved
 * @param action {@code RETRY}, {@code DISCARD}, {@code PARK}, {@code DELIVER}, {@code EDIT}, {@code PAUSE}, {@code RESUME} or {@code RETRY_SEND}
 * @param why the operator's reason
 * @param detail what the action applied to, such as the previous state
 * @param row id of the message's row
 */
public record AuditEntry(
        Long id,
        OffsetDateTime at,
        @Nullable String actor,
        String action,
        @Nullable String why,
        @Nullable String detail,
        String channel,
        String channelTenant,
        @Nullable Long row,
        @Nullable String messageId,
        @Nullable String correlationKey,
        @Nullable String instance) {}
