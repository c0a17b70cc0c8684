package io.github.flowablepubsub.events;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.inbox.WaitingInstance;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that an app may want to know. What is told of a message was committed before. Never has a payload, nor a text that
 * can quote one. What plain SQL does to a row is not told.
 */
public sealed interface InboxEvent {

    /**
     * Which message.
     *
     * @param row id of its row; null where it was stored a moment ago, or has none
     * @param correlationKey readable correlation key; null where there is none, or it is not at hand
     */
    record Message(
            ChannelId channel,
            @Nullable Long row,
            String messageId,
            @Nullable String eventKey,
            @Nullable String correlationKey) {

        public static Message of(InboxMessage row) {
            return new Message(row.channel(), row.id(), row.messageId(), row.eventKey(), row.correlationKey());
        }
    }

    /**
     * A message has reached its receivers.
     *
     * @param reason {@code UNIQUE_INSTANCE_EXISTS} when there was nothing to do; else null
     */
    record Delivered(Message message, @Nullable Reason reason) implements InboxEvent {}

    /**
     * A delivery failed and is tried again.
     *
     * @param reason {@code PROCESS_FAILED} or {@code INFRASTRUCTURE_FAILED}
     * @param nextAttempt when, by the database's clock; null is at once
     */
    record DeliveryFailed(Message message, Reason reason, int attempts, @Nullable OffsetDateTime nextAttempt)
            implements InboxEvent {}

    /**
     * A message has waited for longer than {@code policy.buffer.alarmAfter}, and goes on waiting. Told once.
     *
     * @param reason {@code NO_MATCH}, {@code NO_EVENT_DEFINITION} or {@code SUSPENDED}
     * @param waitingSince its first look-up in vain, by the database's clock
     * @param expiresAt end of its time to live; null while its receiver is suspended
     */
    record Alarmed(Message message, Reason reason, OffsetDateTime waitingSince, @Nullable OffsetDateTime expiresAt)
            implements InboxEvent {}

    /**
     * A message needs a person.
     *
     * @param by who took it out of the way; null when the plugin parked it
     */
    record Parked(Message message, Reason reason, @Nullable String by) implements InboxEvent {

        /** Parked by the plugin. */
        public Parked(Message message, Reason reason) {
            this(message, reason, null);
        }
    }

    /**
     * A message is tried again as if it were new: through {@code PubSubInboxService}, or as its dead-letter job was moved.
     *
     * @param by who did it; null where that is not known, as of a job
     */
    record Repaired(Message message, @Nullable String by) implements InboxEvent {

        /** Repaired by an unknown actor. */
        public Repaired(Message message) {
            this(message, null);
        }
    }

    /**
     * A message was dropped on purpose; its row stays for the deduplication window.
     *
     * @param reason why the policy dropped it; null when a person did
     * @param by who did; null when the plugin did, or that is not known
     */
    record Discarded(Message message, @Nullable Reason reason, @Nullable String by) implements InboxEvent {}

    /**
     * A subscription was committed whose event and correlation another one has, too, and channels allow one receiver: the
     * next message will be ambiguous, unless all but one are removed before it comes. Told once by each node that committed one.
     *
     * @param subscriptions two or more; of very many a part
     */
    record DoubleSubscription(String eventKey, List<Subscription> subscriptions) implements InboxEvent {

        /** @deprecated use {@link Subscription#configuration()}, which is the same for all of them */
        @Deprecated
        public String configuration() {
            return subscriptions.get(0).configuration();
        }

        /** @deprecated use {@link #subscriptions()} */
        @Deprecated
        public List<Receiver> receivers() {
            return subscriptions.stream()
                    .map(each -> new Receiver(
                            each.definition(),
                            Objects.requireNonNullElse(each.tenantId(), ""),
                            each.instance(),
                            each.execution(),
                            each.activity(),
                            each.businessKey(),
                            each.since()))
                    .toList();
        }
    }

    /** @deprecated use {@link Subscription} */
    @Deprecated
    record Receiver(
            String definition,
            String tenantId,
            @Nullable String instance,
            @Nullable String execution,
            @Nullable String activity,
            @Nullable String businessKey,
            @Nullable Instant since) {}

    /**
     * A channel can't receive messages: Pub/Sub can't be reached or refuses the subscription, or the database takes none. It goes on
     * trying.
     *
     * @param error what is wrong, and what to do
     */
    record ConsumerFailed(ChannelId channel, String subscription, String error) implements InboxEvent {}

    /** A channel gets messages again. */
    record ConsumerRecovered(ChannelId channel, String subscription) implements InboxEvent {}

    /** An instance has waited for a message for longer than {@code policy.expectWithin}. Each node reports it, and again after a restart. */
    record Overdue(WaitingInstance waiting) implements InboxEvent {}
}
