package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports committed row changes and nacked messages to the log, to listeners and as metrics. Never reports the payload.
 * Thread safe.
 */
@Internal
public final class DeliveryReporter {

    private static final Logger log = LoggerFactory.getLogger(DeliveryReporter.class);

    /**
     * The maximum log lines per minute for one kind of log message, because thousands of messages may wait or fail at
     * once.
     */
    private static final int LINES = 20;

    private record Warning(ChannelId channel, String what, @Nullable Reason reason) {}

    private final LogLimit<Warning> warnings = LogLimit.perMinute(LINES);
    private final EventPublisher events;

    private final LogLimit<MessageState> beganToWait = LogLimit.perMinute(LINES);

    /** Limits the warnings about nacks: without a retry policy, Pub/Sub redelivers a nacked message at once. */
    private final LogLimit<Warning> rejected = LogLimit.perMinute(1);

    private final LogLimit<ChannelId> firstDelivery = LogLimit.once();

    public DeliveryReporter(EventPublisher events) {
        this.events = events;
    }

    /**
     * Reports a committed row change.
     *
     * @param took the time from the start of the attempt to the commit
     * @param deadLetterJob whether parked messages of the channel get a dead-letter job
     */
    void changed(InboxRow row, RowChange change, Duration took, boolean deadLetterJob) {
        log(row, change, deadLetterJob);
        publish(row, change, took);
    }

    /** Reports that a message of an {@code afterCorrelation} channel is nacked and is not stored in the inbox. */
    void rejected(NewMessage message, Reason reason, ErrorText error) {
        ChannelId channel = message.channel();
        events.measure(measures -> measures.rejected(channel, reason));
        if (!rejected.allows(new Warning(channel, "were nacked", reason))) {
            log.debug("Message {} nacked as {}: {}", message.messageId(), reason, error.stored(reason));
            return;
        }

        String shown = error.summary();
        log.warn(
                "Message nacked as {} (channel {}, message {}, event {}, key {}): {}. It has no row: Pub/Sub delivers it again"
                        + " after its retry policy's backoff, and moves it to the dead-letter topic after the last attempt, as"
                        + " far as the subscription has these. Others of this channel and reason are logged at DEBUG for a"
                        + " minute{}",
                reason,
                channel,
                message.messageId(),
                Texts.printable(message.eventKey()),
                Texts.printable(message.correlationKey()),
                shown.isEmpty() ? "the error may quote the message, and is logged at DEBUG" : Texts.printable(shown),
                error.frames());
    }

    private void publish(InboxRow row, RowChange change, Duration took) {
        InboxEvent.Message message = new InboxEvent.Message(
                row.lane().channel(), row.id(), row.messageId(), row.eventKey(), row.correlationKey());
        Reason reason = change.reason();
        if (change.state() == MessageState.DONE) {
            Duration delay = Duration.between(row.publishedAt(), row.now()).plus(took);
            events.measure(measures ->
                    measures.correlated(message.channel(), took, delay.isNegative() ? Duration.ZERO : delay));
            events.publish(new InboxEvent.Delivered(message, reason));
        } else if (change.state() == MessageState.DISCARDED) {
            events.publish(new InboxEvent.Discarded(message, reason, null));
        } else if (change.state() == MessageState.PARKED) {
            events.publish(new InboxEvent.Parked(message, Objects.requireNonNull(reason), null));
        } else if (reason != null && reason.isFailure()) {
            events.publish(new InboxEvent.DeliveryFailed(
                    message, reason, row.consecutiveFailures() + 1, change.nextAttempt()));
        } else if (change.raisesAlert()) {
            OffsetDateTime since = Objects.requireNonNull(change.waiting()).since();
            events.publish(new InboxEvent.Alarmed(message, Objects.requireNonNull(reason), since, change.expiresAt()));
        }
    }

    /** Logs how many log lines the rate limits have suppressed. Call it about once a minute. */
    public void summarize() {
        warnings.reset()
                .forEach((warning, omitted) -> log.warn(
                        "{} more messages of channel {} {} as {}; the console lists them, and each is logged at DEBUG",
                        omitted,
                        warning.channel(),
                        warning.what(),
                        warning.reason()));
        beganToWait
                .reset()
                .forEach((state, more) -> log.info(
                        "{} more messages began to wait; PubSubInboxService finds them by state {}", more, state));
    }

    /**
     * Returns whether the warning for a row change exceeds the log's rate limit. Such a warning is only counted, for
     * the next summary line.
     */
    private boolean isSummarized(InboxRow row, RowChange change) {
        Reason reason = change.reason();
        String what;
        if (change.state() == MessageState.PARKED) {
            what = "were parked";
        } else if (change.raisesAlert()) {
            what = "raised an alert";
        } else if (reason != null && reason.isFailure()) {
            what = "failed";
        } else {
            return false;
        }
        return !warnings.allows(new Warning(row.lane().channel(), what, reason));
    }

    /** Returns the error's stack frames, unless the previous attempt has failed for the same reason. */
    private static String framesOfFirstFailure(InboxRow row, RowChange change) {
        boolean repeated = row.consecutiveFailures() > 0 && row.reason() == change.reason();
        return repeated ? "" : errorOf(change).frames();
    }

    private static ErrorText errorOf(RowChange change) {
        return Objects.requireNonNullElse(change.error(), ErrorText.of(""));
    }

    /** Names the dead-letter job only where moving it retries the message. */
    private static String adviceFor(@Nullable Reason parkedAs, boolean deadLetterJob) {
        String byOperator = "in the console, with PubSubInboxService";
        if (parkedAs == Reason.LEFTOVER) {
            return "Discard it, after a refund if it calls for one. Only if it is meant for a new instance, retry it: "
                    + byOperator;
        } else if (parkedAs == Reason.DUPLICATE_CONFLICT) {
            return "Discard it if it is a copy. Only if it is a separate event, retry it: " + byOperator;
        }
        return "Fix the cause, then retry it: " + (deadLetterJob ? "move its dead-letter job" : byOperator);
    }

    private void log(InboxRow row, RowChange change, boolean deadLetterJob) {
        Reason reason = change.reason();
        if (change.state() == MessageState.DONE) {
            if (reason == null && firstDelivery.allows(row.lane().channel())) {
                log.info("First message delivered since the start, others are logged at DEBUG ({})", row.describe());
            } else if (log.isDebugEnabled()) {
                log.debug("Message {} ({})", reason == null ? "delivered" : "DONE " + reason, row.describe());
            }
            return;
        }
        String detail = Texts.printable(errorOf(change).reported(row.id()));
        boolean suspended = reason == Reason.SUSPENDED;
        Object until = suspended
                ? "its receiver is activated"
                : Objects.requireNonNullElse(change.expiresAt(), "its request is sent");
        if (isSummarized(row, change)) {
            log.debug("Message {} {} ({}): {}", change.state(), reason, row.describe(), detail);
        } else if (change.state() == MessageState.PARKED) {
            log.warn(
                    "Message parked as {} ({}, attempt {}): {}. {}, or by SQL, see docs/operations.md{}",
                    reason,
                    row.describe(),
                    row.attemptNumber(),
                    detail,
                    adviceFor(reason, deadLetterJob),
                    framesOfFirstFailure(row, change));
        } else if (change.raisesAlert()) {
            log.warn(
                    "Message waiting since {}, buffered until {}, as {} ({}, attempt {}): {}. {}, and it is delivered; or"
                            + " discard it with PubSubInboxService, or by SQL, see docs/operations.md",
                    Objects.requireNonNull(change.waiting()).since(),
                    until,
                    reason,
                    row.describe(),
                    row.attemptNumber(),
                    detail,
                    suspended ? "Activate the receiver" : "See why nothing waits for it; start or fix what should");
        } else if (reason != null && reason.isFailure()) {
            log.warn(
                    "Message not delivered, {} ({}, attempt {}), next attempt at {}: {}{}",
                    reason,
                    row.describe(),
                    row.consecutiveFailures() + 1,
                    change.nextAttempt(),
                    detail,
                    framesOfFirstFailure(row, change));
        } else if (change.state() == MessageState.WAITING
                && row.waiting() == null
                && beganToWait.allows(MessageState.WAITING)) {
            log.info("Message waits as {} ({}) until {}: {}", reason, row.describe(), until, detail);
        } else {
            log.debug("Message {} {} ({})", change.state(), reason, row.describe());
        }
    }
}
