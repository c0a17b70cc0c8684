package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Groups the messages whose delivery has failed. */
final class FailedMessageGroups {
    private static final int MAX_EXAMPLES = 10;

    private static final InboxFilter OPEN_OR_PARKED =
            InboxFilter.UNFINISHED.withStates(List.of(MessageState.OPEN, MessageState.PARKED));

    /** What the messages of a group have in common, apart from their texts. */
    private record Kind(
            ChannelId channel,
            MessageState state,
            Reason reason,
            @Nullable String activity,
            @Nullable String exception) {

        static Kind of(Failure failure, Reason reason) {
            InboxMessage message = failure.message();
            return new Kind(message.channel(), message.state(), reason, failure.activity(), failure.exception());
        }
    }

    private record Failure(InboxMessage message, @Nullable String activity, @Nullable String exception, String text) {

        static Failure of(InboxMessage message) {
            ErrorText error = ErrorText.parse(message.reason(), message.error());
            FailureText root = FailureText.parse(error);
            return root == null
                    ? new Failure(message, null, null, error.whole())
                    : new Failure(message, root.activity(), root.exception(), root.message());
        }
    }

    private final MessageQueries queries;
    private final CauseTexts texts;

    FailedMessageGroups(InboxTransactions transactions) {
        this.queries = new MessageQueries(transactions);
        this.texts = new CauseTexts(
                () -> transactions.call(session -> session.operators().causeSecret()));
    }

    /**
     * Returns a version that also changes with the message's cause. Only an open message needs that: a parked one gets
     * no further attempt without a repair.
     */
    String versionWithCause(InboxMessage message) {
        if (message.state() != MessageState.OPEN) {
            return message.version();
        }
        Failure failure = Failure.of(message);
        return message.version() + texts.idOf(failure.activity() + "\n" + failure.exception(), failure.text());
    }

    FailedMessages read() {
        Map<Kind, List<Failure>> kinds = new LinkedHashMap<>();
        boolean complete = true;
        for (Reason reason : List.of(Reason.PROCESS_FAILED, Reason.INFRASTRUCTURE_FAILED)) {
            InboxPage page = queries.oldest(OPEN_OR_PARKED.withReason(reason), FailedMessages.MAX_GROUPED);
            complete &= page.next() == null;
            for (InboxMessage message : page.messages()) {
                Failure failure = Failure.of(message);
                kinds.computeIfAbsent(Kind.of(failure, reason), unused -> new ArrayList<>())
                        .add(failure);
            }
        }
        return new FailedMessages(
                kinds.entrySet().stream()
                        .flatMap(kind -> texts.split(kind.getValue(), Failure::text).stream()
                                .map(part -> group(kind.getKey(), part)))
                        .sorted(Comparator.comparingInt(group -> -group.ids().size()))
                        .toList(),
                complete);
    }

    private FailedMessages.Group group(Kind kind, CauseTexts.Part<Failure> part) {
        List<InboxMessage> messages =
                part.members().stream().map(Failure::message).toList();
        return new FailedMessages.Group(
                kind.channel(),
                kind.state(),
                kind.reason(),
                kind.activity(),
                kind.exception(),
                part.id(),
                part.texts(),
                part.mixed(),
                messages.stream()
                        .map(message -> Objects.requireNonNullElse(message.failedSince(), message.receivedAt()))
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                messages.stream().map(InboxMessage::id).toList(),
                messages.stream().map(this::versionWithCause).toList(),
                messages.stream().limit(MAX_EXAMPLES).toList());
    }
}
