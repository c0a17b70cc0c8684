package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.Relatives;
import io.github.flowablepubsub.support.Micros;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a message that was parked as ambiguous still is, because tokens and instances may have gone since. */
record Ambiguity(InboxTransactions transactions, ChannelRegistry channels, MessageEditor editor, TokenRepair tokens) {
    private static final Logger log = LoggerFactory.getLogger(Ambiguity.class);

    private static final String ONE_LEFT = "Only one of the competing receivers still waits for this message.";

    /** Returns the diagnosis of a message that is no longer ambiguous; null for any other, and if that is not known. */
    @Nullable
    Diagnosis ifGone(InboxMessage message) {
        if (message.state() != MessageState.PARKED || Reason.named(message.reason()) != Reason.AMBIGUOUS) {
            return null;
        }
        try {
            return transactions
                    .call(session -> editor.receiversOnRetry(session, message)
                            .map(receivers -> diagnose(session, message, receivers)))
                    .orElse(null);
        } catch (RuntimeException e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            }
            log.debug("Can't look up who waits for row {}", message.id(), e);
            return null;
        }
    }

    private Diagnosis diagnose(InboxSession session, InboxMessage message, List<Subscription> receivers) {
        if (receivers.isEmpty()) {
            return new Diagnosis(
                    "No receiver waits for this message any more.",
                    "Check in the timeline whether an instance still needs it. If none does, discard it.",
                    null);
        } else if (wasOvertaken(session, message) || receivers.stream().anyMatch(each -> isDouble(session, each))) {
            return new Diagnosis(
                    ONE_LEFT,
                    "Check the timeline before you retry: another message with this key has been delivered, so a retry"
                            + " may process the event twice.",
                    null);
        }
        return new Diagnosis(
                ONE_LEFT,
                "A retry is now enough.",
                null,
                null,
                null,
                List.of(),
                List.of(),
                null,
                /* retrySuffices= */ true);
    }

    private boolean wasOvertaken(InboxSession session, InboxMessage message) {
        return channels.find(message.channel())
                .map(channel -> channel.config().equivalentEvents(message.eventKey()))
                .map(events -> Relatives.ofKey(session, 0, events, message.correlationKey(), message.tenantId()))
                .filter(rivals -> rivals.lastDelivery() > Micros.of(message.receivedAt()))
                .isPresent();
    }

    /** A token that waits alone is a double token if an earlier delivery has left it behind. */
    private boolean isDouble(InboxSession session, Subscription receiver) {
        String instance = receiver.instance();
        return instance != null
                && tokens.find(session, instance).stream()
                        .anyMatch(found -> found.token().execution().equals(receiver.execution()));
    }
}
