package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the advice for a message that may be a copy. It leaves to the operator only what the inbox can't know:
 * whether the messages report the same event, and which is right. Each choice reads "case: action". The advice stays
 * within 40 words, so a further condition becomes a check in {@link MessageRepair#keep}, or one of the {@link #facts}.
 *
 * @param others the other messages. A discarded one is among them only if all are discarded
 * @param gone whether another message has left the inbox, so that its outcome is unknown
 * @param complete false if there may be messages besides these
 */
record ConflictAdvice(
        InboxMessage message, List<InboxMessage> others, boolean gone, boolean complete, boolean broadcast) {

    private static final String RETRY = "retry this one, or edit it if it is wrong.";
    private static final String NOT_NEEDED = "Delivered another way, or not needed: ";
    private static final String SEPARATE = "Separate events, such as two instalments: retry this one.";

    /** Returns whether another message was delivered, or its outcome is unknown. */
    boolean mayHaveArrived() {
        return hasUnlisted() || delivered();
    }

    boolean hasUnlisted() {
        return gone || !complete;
    }

    private boolean delivered() {
        return others.stream().anyMatch(other -> other.state() == MessageState.DONE);
    }

    private boolean deliverable() {
        return others.stream().anyMatch(MessageRepair::isUnfinished);
    }

    /** Returns one sentence on what became of the other message. */
    String summary() {
        String start = (broadcast ? "This broadcast" : "It") + " may be a copy of ";
        if (!complete || others.size() + (gone ? 1 : 0) > 1) {
            return start + "other messages.";
        } else if (others.isEmpty()) {
            return start + "another message, whose outcome is no longer known.";
        }
        return start + "another message, which "
                + (deliverable() ? "can still be delivered." : delivered() ? "was delivered." : "was discarded.");
    }

    /** Returns the further sentences of the cause that apply to this conflict. */
    List<String> facts() {
        List<String> facts = new ArrayList<>();
        if (!complete) {
            facts.add("Not all messages with its deduplication key can be listed. Its last error names the first."
                    + " Discard an unlisted copy before you retry.");
        }
        if (broadcast && mayHaveArrived()) {
            facts.add("A retry reaches all waiting listeners, even those that have had a copy.");
        }
        all().filter(row -> broadcast && row.entered() && row.state() != MessageState.DISCARDED)
                .forEach(row -> facts.add("Row " + row.id() + " was entered, and is for one instance only."));
        return facts;
    }

    List<String> choices() {
        String arrived = "Same event, and "
                + (broadcast ? "nobody needs it, now or later" : "a copy reached the right instance");
        String keep = "keep the " + (prefersPublished() ? "published" : "correct") + " one";
        if (deliverable() && mayHaveArrived()) {
            return List.of(
                    arrived + ": discard all undelivered copies.",
                    "Same event, still needed: " + keep + ", which parks it. Then retry or edit it.",
                    SEPARATE);
        } else if (deliverable()) {
            return List.of(
                    "Same event: " + keep + ", which discards the rest. If it needs an edit, keep it parked.",
                    SEPARATE,
                    NOT_NEEDED + "discard all copies.");
        } else if (mayHaveArrived()) {
            return List.of(
                    arrived + ": discard this one.",
                    "Separate events, or still needed: " + RETRY,
                    "After a wrong delivery: also correct your own systems.");
        }
        return List.of("Still needed: " + RETRY, NOT_NEEDED + "discard this one.");
    }

    /** Returns whether both an entered and a published copy can still be delivered. */
    private boolean prefersPublished() {
        return all().filter(MessageRepair::isUnfinished)
                        .map(InboxMessage::entered)
                        .distinct()
                        .count()
                > 1;
    }

    private Stream<InboxMessage> all() {
        return Stream.concat(Stream.of(message), others.stream());
    }
}
