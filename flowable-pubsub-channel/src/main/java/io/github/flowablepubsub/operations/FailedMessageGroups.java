package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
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

    /** What the messages of a group have in common. */
    private record Kind(
            ChannelId channel,
            MessageState state,
            Reason reason,
            @Nullable String activity,
            @Nullable String exception) {

        static Kind of(InboxMessage message, Reason reason) {
            FailureText failure = FailureText.parse(ErrorText.parse(message.reason(), message.error()));
            return new Kind(
                    message.channel(),
                    message.state(),
                    reason,
                    failure == null ? null : failure.activity(),
                    failure == null ? null : failure.exception());
        }
    }

    private FailedMessageGroups() {}

    static FailedMessages read(MessageQueries queries) {
        Map<Kind, List<InboxMessage>> kinds = new LinkedHashMap<>();
        boolean complete = true;
        for (Reason reason : List.of(Reason.PROCESS_FAILED, Reason.INFRASTRUCTURE_FAILED)) {
            InboxPage page = queries.oldest(OPEN_OR_PARKED.withReason(reason), FailedMessages.MAX_GROUPED);
            complete &= page.next() == null;
            for (InboxMessage message : page.messages()) {
                kinds.computeIfAbsent(Kind.of(message, reason), unused -> new ArrayList<>())
                        .add(message);
            }
        }
        return new FailedMessages(
                kinds.entrySet().stream()
                        .map(kind -> group(kind.getKey(), kind.getValue()))
                        .sorted(Comparator.comparingInt(group -> -group.ids().size()))
                        .toList(),
                complete);
    }

    private static FailedMessages.Group group(Kind kind, List<InboxMessage> messages) {
        return new FailedMessages.Group(
                kind.channel(),
                kind.state(),
                kind.reason(),
                kind.activity(),
                kind.exception(),
                messages.stream()
                        .map(message -> Objects.requireNonNullElse(message.failedSince(), message.receivedAt()))
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                messages.stream().map(InboxMessage::id).toList(),
                messages.stream().limit(MAX_EXAMPLES).toList());
    }
}
