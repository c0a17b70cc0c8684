package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The {@code policy} section of a channel file: how messages are acked, ordered, buffered, retried and parked. */
@Internal
public record ChannelPolicy(
        @Property("When a message is acked: after it is stored, or after it is delivered.") Ack ack,
        @Property("How many receivers a message may have; more are ambiguous, and it is parked.")
                Cardinality cardinality,
        @Property(
                        value = "Which messages are delivered one at a time, oldest first.",
                        words = {"correlationKey", "strict", "parameter:NAME", "orderingKey", "none"})
                String order,
        @Property("Recognising duplicates.") DeduplicationPolicy deduplication,
        @Property("Waiting for a subscription.") BufferPolicy buffer,
        @Property("Retries with exponential backoff when the process fails.") RetryPolicy retry,
        @Property("Messages that nobody took.") ParkingPolicy parking,
        @Property("What is kept of finished messages.") RetentionPolicy retention,
        @Property("By event key: its own deduplication.key, cardinality, buffer, retry, parking and expectWithin.")
                Map<String, ChannelPolicy> events,
        @Property("How long an instance may wait before it is overdue; unset or zero: never.") @Nullable
                Duration expectWithin) {

    /** Copies the per-event policies, keyed by the event key as the inbox stores it; null becomes an empty map. */
    public ChannelPolicy {
        events = events == null
                ? Map.of()
                : events.entrySet().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                event -> Keys.indexed(event.getKey()), Map.Entry::getValue));
    }

    /** When a message is acked. */
    public enum Ack {
        /** Acks a message when its row is committed. The relay delivers the message later. */
        @JsonProperty("afterStore")
        AFTER_STORE,
        /**
         * Acks a message when its delivery and its row are committed together. A rejected or failed message leaves no
         * row and is nacked, so Pub/Sub's retry policy and dead-letter topic take over.
         */
        @JsonProperty("afterCorrelation")
        AFTER_CORRELATION
    }

    /** How many receivers a message may have. A message with more receivers is ambiguous, and triggers none of them. */
    public enum Cardinality {
        /** At most one receiver, a waiting token or a start event, for each process definition key and tenant. */
        @JsonProperty("onePerDefinition")
        ONE_PER_DEFINITION,
        /** One receiver in total. */
        @JsonProperty("one")
        ONE,
        /** Any number of receivers, as with Flowable's own channels; either all get the message or none does. */
        @JsonProperty("all")
        ALL
    }

    /** The {@code policy.deduplication} section: how a duplicate message is recognised. */
    public record DeduplicationPolicy(
            @Property(
                            value = "What identifies an event. After payload:, commas separate several fields.",
                            words = {"auto", "none", "content", "correlationKey", "attribute:NAME", "payload:NAME"})
                    String key,
            @Property(value = "How long rows of finished messages are kept to recognise duplicates.", min = "PT10M")
                    Duration window,
            @Property("What becomes of a message with a known deduplication key and other content.")
                    OnConflict onConflict) {}

    /** What happens to a message that has the same deduplication key as a stored message, but a different body. */
    public enum OnConflict {
        /** The conflicting message is stored and parked. */
        @JsonProperty("park")
        PARK,
        /** The conflicting message is acked and logged, but not stored. */
        @JsonProperty("ignore")
        IGNORE
    }

    /** How long a message may wait for a receiver. */
    public record BufferPolicy(
            @Property("How long a message may wait for a receiver; zero: not at all.") Duration timeToLive,
            @Property("Pub/Sub attribute by which a message can set its own time to live.") @Nullable
                    String timeToLiveAttribute,
            @Property("Waiting time until a message is reported once, to log and listeners; zero: never.")
                    Duration alarmAfter) {

        /**
         * Returns a message's time to live. A valid duration in the Pub/Sub attribute that {@code timeToLiveAttribute}
         * names overrides the policy's {@code timeToLive}.
         */
        public TimeToLive of(Map<String, String> attributes) {
            String own = timeToLiveAttribute == null ? null : attributes.get(timeToLiveAttribute);
            try {
                return new TimeToLive(own == null ? timeToLive : new Durations().convert(own), null);
            } catch (IllegalArgumentException e) {
                return new TimeToLive(
                        timeToLive,
                        "its attribute " + timeToLiveAttribute + " = " + Texts.storable(Texts.printable(own), 80)
                                + " does not count, it must be a duration such as PT30S, PT5M or P7D, up to "
                                + Durations.LONGEST);
            }
        }
    }

    /**
     * How long one message may wait for a receiver.
     *
     * @param duration counted from the message's arrival, or from the last delivery for the same event and key if that
     *     is later
     * @param note why the message's time-to-live attribute was ignored; null if the attribute is valid or absent
     */
    public record TimeToLive(Duration duration, @Nullable String note) {}

    /** The {@code policy.retry} section: the exponential backoff of failed deliveries, before jitter is applied. */
    public record RetryPolicy(
            @Property(value = "Backoff before the second attempt, randomly shortened by up to half.", min = "PT0.001S")
                    Duration initialDelay,
            @Property(value = "Factor by which the backoff grows with each retry.", min = "1", max = "100")
                    double multiplier,
            @Property(value = "Maximum backoff, the first one included.", min = "PT0.001S") Duration maxDelay,
            @Property("How long a failing process is retried before its message is parked.") Duration giveUpAfter) {}

    /** The {@code policy.parking} section: when messages are parked, and what effects parking has. */
    public record ParkingPolicy(
            @Property("What becomes of a message whose time to live ends without a receiver.") OnNoMatch onNoMatch,
            @Property("Whether parked messages are dead-letter jobs of the engine, too.") boolean deadLetterJob,
            @Property("Whether messages are parked on arrival; for a channel that reads a dead-letter topic.")
                    boolean onArrival,
            @Property("Replaces onNoMatch for messages whose event has no definition.") OnNoMatch onUnknownEvent,
            @Property("Whether later messages of a key pass a parked one; not settable per event.")
                    LaterMessages laterMessages,
            @Property("What becomes of a message that may be meant for an instance that has ended.")
                    OnLeftover onLeftover) {

        /** Defaults {@code onUnknownEvent} to the value of {@code onNoMatch}. */
        public ParkingPolicy {
            onUnknownEvent = Objects.requireNonNullElse(onUnknownEvent, onNoMatch);
        }
    }

    /** Whether a parked message holds back later messages with the same order key. */
    public enum LaterMessages {
        /** Later messages with the same order key are delivered although an older message is parked. */
        @JsonProperty("continue")
        CONTINUE,
        /** Later messages with the same order key wait until the parked message is delivered, discarded or deleted. */
        @JsonProperty("wait")
        WAIT
    }

    /** What becomes of a message that an earlier instance with the same key may have left over. */
    public enum OnLeftover {
        /** The message is parked when a new instance waits for it, or when its alert is due. */
        @JsonProperty("park")
        PARK,
        /** The message is discarded instead. Its row stays, with the reason, for the deduplication window. */
        @JsonProperty("discard")
        DISCARD,
        /** The message stays buffered, and the new instance receives it, as from a queue. */
        @JsonProperty("deliver")
        DELIVER
    }

    /** What becomes of a message without a receiver. */
    public enum OnNoMatch {
        /** The message is parked, which raises an alert and lets an operator repair it. */
        @JsonProperty("park")
        PARK,
        /** The message is discarded. Its row stays, with the reason, for the deduplication window. */
        @JsonProperty("discard")
        DISCARD
    }

    /**
     * How long delivered and discarded messages keep their bodies and attributes. The inbox rows themselves stay for
     * the deduplication window.
     */
    public record RetentionPolicy(
            @Property("Time after which bodies and attributes of finished messages are cleared.") Duration payload) {}
}
