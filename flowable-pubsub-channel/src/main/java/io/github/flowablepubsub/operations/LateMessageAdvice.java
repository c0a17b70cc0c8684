package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.OnLeftover;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.EndedInstances;
import io.github.flowablepubsub.delivery.correlation.EndedInstances.Finding;
import io.github.flowablepubsub.delivery.correlation.EndedInstances.Late;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds to the diagnosis of a buffered or leftover message which instance had its key, and which has it now. */
record LateMessageAdvice(InboxTransactions transactions, ChannelRegistry channels, MessageEditor editor) {
    private static final Logger log = LoggerFactory.getLogger(LateMessageAdvice.class);

    /** Returns the usual diagnosis for any other message, and if no instance is known. */
    Diagnosis refine(InboxMessage message, Diagnosis usual) {
        Reason reason = Reason.named(message.reason());
        boolean isBuffered =
                message.state() == MessageState.WAITING && reason == Reason.NO_MATCH && message.expiresAt() != null;
        boolean isLeftover = message.state() == MessageState.PARKED && reason == Reason.LEFTOVER;
        if (!isBuffered && !isLeftover) {
            return usual;
        }
        try {
            return channels.find(message.channel())
                    .flatMap(channel ->
                            transactions.call(session -> EndedInstances.of(session, channel.config(), message)
                                    .map(instances -> isBuffered
                                            ? buffered(message, channel.config(), instances, usual)
                                            : leftover(session, message, instances, usual))))
                    .orElse(usual);
        } catch (RuntimeException e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            }
            log.debug("Can't look up the instances with the key of row {}", message.id(), e);
            return usual;
        }
    }

    private static Diagnosis buffered(
            InboxMessage message, ChannelConfig channel, EndedInstances instances, Diagnosis usual) {
        Finding ended = instances.find().orElse(null);
        if (ended == null) {
            return usual;
        } else if (ended.late() == Late.NO || !EndedInstances.keepFromNextInstance(channel, message.eventKey())) {
            return usual.withCause(usual.cause() + " " + ended.text() + ".");
        }
        ChannelPolicy policy = channel.policy(message.eventKey());
        String fate;
        if (EndedInstances.makeLeftovers(channel, message.eventKey())) {
            fate = (policy.parking().onLeftover() == OnLeftover.DISCARD ? "discarded" : "parked") + " as a leftover at "
                    + (ended.late() == Late.YES ? dueAt(message, policy) : message.expiresAt());
        } else {
            fate = (policy.parking().onNoMatch() == OnNoMatch.DISCARD ? "discarded" : "parked") + " at "
                    + message.expiresAt();
        }
        String caution = ended.late() == Late.YES
                ? ""
                : "If a new instance has this key and does not wait yet, leave the message: the plugin can't see that. ";
        return new Diagnosis(
                "The instance with this message's key has ended. " + ended.text() + ".",
                caution + Reason.remedy(Reason.LEFTOVER.name()) + " It is " + fate + ".",
                null);
    }

    private static OffsetDateTime dueAt(InboxMessage message, ChannelPolicy policy) {
        OffsetDateTime expiry = Objects.requireNonNull(message.expiresAt());
        Duration alarmAfter = policy.buffer().alarmAfter();
        if (message.waitingSince() == null || message.alarmedAt() != null || alarmAfter.isZero()) {
            return expiry;
        }
        OffsetDateTime alert = message.waitingSince().plus(alarmAfter);
        return alert.isBefore(expiry) ? alert : expiry;
    }

    private Diagnosis leftover(InboxSession session, InboxMessage message, EndedInstances instances, Diagnosis usual) {
        String retry = waiting(session, message)
                .or(() -> instances.running().map(id -> "instance " + id + ", as soon as that waits for it"))
                .map(receiver -> "A retry delivers it to " + receiver + ".")
                .orElse("No instance is known to have this key now, so retry it only if a new one has started.");
        return new Diagnosis(
                usual.cause()
                        + instances
                                .find()
                                .map(ended -> " " + ended.text() + ".")
                                .orElse(""),
                usual.nextStep() + " " + retry,
                null);
    }

    private Optional<String> waiting(InboxSession session, InboxMessage message) {
        List<Subscription> receivers = editor.receiversOnRetry(session, message).orElse(List.of());
        return receivers.isEmpty()
                ? Optional.empty()
                : Optional.of(receivers.stream()
                        .map(to -> (to.instance() == null ? "a new instance" : "instance " + to.instance()) + " of "
                                + to.definition())
                        .distinct()
                        .collect(Collectors.joining(" and ")));
    }
}
