package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.Outcome.Detail;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.EnteredMessages;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.Relatives;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the wait for which an operator has manually entered a message. It is encoded in the message id, so that
 * the message never triggers a later wait, such as the next iteration of a loop.
 *
 * @param hash the hash of the id of the wait's event subscription
 * @param seenUntil for a wait that can receive several messages, the time of the latest delivery that was known when
 *     the operator drafted the message, in microseconds since 1970; null for a wait that ends with its first message
 */
@Internal
public record EnteredFor(String hash, @Nullable Long seenUntil) {

    private static final int HASH_LENGTH = 20;
    private static final Pattern MESSAGE_ID = Pattern.compile(
            InboxMessage.ENTERED + EnteredMessages.FOR_WAIT + "([0-9a-f]{" + HASH_LENGTH + "})-\\d+(?:-(\\d{1,18}))?");

    public static EnteredFor subscription(String id, @Nullable Long seenUntil) {
        return new EnteredFor(hashOf(id), seenUntil);
    }

    private static String hashOf(String subscription) {
        return Keys.sha256(subscription.getBytes(StandardCharsets.UTF_8)).substring(0, HASH_LENGTH);
    }

    /** Parses from a message id the wait for which an operator entered the message; null if the id names no wait. */
    public static @Nullable EnteredFor namedBy(@Nullable String messageId) {
        if (messageId == null || !messageId.startsWith(InboxMessage.ENTERED)) {
            return null;
        }
        Matcher id = MESSAGE_ID.matcher(messageId);
        if (!id.matches()) {
            return null;
        }
        return new EnteredFor(id.group(1), id.group(2) == null ? null : Long.valueOf(id.group(2)));
    }

    /** Returns the message id for the n-th message that an operator drafts for this wait. */
    public String draftId(int number) {
        return EnteredMessages.FOR_WAIT + hash + "-" + number + (seenUntil == null ? "" : "-" + seenUntil);
    }

    /**
     * Returns the matching event subscriptions that the manually entered message may trigger. The message replaces the
     * publisher's message, so other processes receive it too. A broadcast reaches only the call hierarchy of this
     * wait's instance, because other instances may already have received the publisher's message. Within that hierarchy
     * it reaches every wait: a cancellation must end them all, and a second entry would be a duplicate.
     */
    List<EventSubscription> eligible(List<EventSubscription> matches, Cardinality cardinality, Callers callers) {
        if (cardinality != Cardinality.ALL) {
            return matches;
        }
        List<EventSubscription> waits = matches.stream()
                .filter(match -> Receivers.instance(match) != null)
                .toList();
        return waits.stream()
                .filter(this::is)
                .findFirst()
                .map(callers::topmost)
                .map(root -> waits.stream()
                        .filter(wait -> callers.topmost(wait).equals(root))
                        .toList())
                .orElse(List.of());
    }

    boolean is(EventSubscription receiver) {
        return hash.equals(hashOf(receiver.getId()));
    }

    /** Objects if the wait of an entered message is not among its receivers, or has had another message meanwhile. */
    static @Nullable Undelivered waitIsGone(Subject subject) {
        EnteredFor wait = subject.entered();
        InboxRow row = subject.row();
        if (wait == null || row == null || subject.channel().config().hasLookup()) {
            return null;
        }
        Undelivered rejection = subject.found().rejection();
        boolean missing = rejection == null
                ? subject.found().receivers().stream().noneMatch(wait::is)
                : rejection.reason() == Reason.NO_MATCH && rejection.detail() != Detail.RECEIVER_PENDING;
        return missing || wait.wasAnswered(subject.channel(), row.messageId())
                ? Outcome.undelivered(
                        Reason.SUBSCRIPTION_GONE,
                        ErrorText.ofDetails("It was entered for one wait, and answers no other"))
                : null;
    }

    /** Returns whether this wait has received another message since the draft. Requires the instance's lock. */
    private boolean wasAnswered(RegisteredChannel channel, String messageId) {
        InboxSession session = InboxSession.of(Context.getCommandContext());
        return seenUntil != null
                && session.instances().messagesWithId(List.of(channel.id()), messageId).stream()
                        .map(row -> Relatives.ofKey(
                                session,
                                0,
                                channel.config().equivalentEvents(row.eventKey()),
                                row.correlationKey(),
                                row.tenantId()))
                        .anyMatch(rivals -> rivals.deliveredSince(seenUntil).isPresent());
    }
}
