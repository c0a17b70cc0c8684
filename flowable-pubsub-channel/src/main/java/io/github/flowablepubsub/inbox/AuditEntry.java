package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * One operator action in the audit trail. It never contains a body, and outlives the message's row.
 *
 * @param id id of the entry; later entries have larger ids
 * @param at time of the action
 * @param actor the operator; null if unknown, as for a dead-letter job that was moved
 * @param action {@code RETRY}, {@code DISCARD}, {@code PARK}, {@code DELIVER}, {@code EDIT}, {@code ENTER},
 *     {@code REMOVE_TOKEN}, {@code PAUSE}, {@code RESUME}, {@code RETRY_SEND}, {@code RETRY_JOB}, {@code RETRY_JOBS}
 *     for a job of a bulk operation, {@code CHANGE_KEY}, which records an edit under the message's former
 *     correlation key, or {@code END_SCOPE}, by which the periodic check has ended a scope without a token
 * @param why the operator's reason; null if none was given
 * @param detail what the action applied to, such as the previous state
 * @param channel key of the channel; empty for an action on a job, a token or a scope
 * @param channelTenant tenant of the channel; empty if it has none
 * @param row id of the message's row; null for an action on a channel, a send, a job, a token or a scope, and for
 *     {@code CHANGE_KEY}
 * @param instance id of the instance that the action affected; null if there is none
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
