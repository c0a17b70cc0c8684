package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the advice for a message that may be a copy. It leaves to the operator only what the inbox can't know:
 * whether the messages report the same event, and which is right. Each choice reads "case: action".
 *
 * @param others the other messages. A discarded one is among them only if all are discarded
 * @param gone whether another message has left the inbox, so that its outcome is unknown
 * @param complete false if there may be messages besides these
 */
record ConflictAdvice(
        InboxMessage message, List<InboxMessage> others, boolean gone, boolean complete, boolean broadcast) {

    private static final String SEPARATE = "Separate events, such as two instalments: ";
    private static final String NEEDED = "Same event, still needed";
    private static final String RETRY = "retry this one, or edit it if it is wrong.";

    // The message to keep may have expired or been discarded since the operator has loaded the advice.
    private static final String DISCARD_OTHER =
            "reload this page. If this one is still parked," + " first discard the other (not this one).";
    private static final String DISCARD_THIS =
            "reload this page. If the other can still be delivered, discard this one";

    /** The other messages only share a deduplication key, so some of them may be no copies. */
    private static final String OTHER_COPIES =
            "the other undelivered copies, but no message that reports a separate event.";

    private enum Situation {
        DELIVERED,
        DELIVERABLE,
        DISCARDED,
        GONE,
        SEVERAL
    }

    private Situation situation() {
        if (!complete) {
            return Situation.SEVERAL;
        } else if (others.isEmpty()) {
            return Situation.GONE;
        } else if (others.get(0).state() == MessageState.DISCARDED) {
            return Situation.DISCARDED;
        } else if (gone || others.size() > 1) {
            return Situation.SEVERAL;
        }
        return others.get(0).state() == MessageState.DONE ? Situation.DELIVERED : Situation.DELIVERABLE;
    }

    /** Returns one sentence on what became of the other message. */
    String summary() {
        return (broadcast ? "This broadcast" : "It") + " may be a copy of "
                + switch (situation()) {
                    case DELIVERED -> "another message, which was delivered.";
                    case DELIVERABLE ->
                        "another message, which can still be delivered"
                                + (others.get(0).entered() ? " unless its wait has ended." : ".");
                    case DISCARDED -> "another message, which was discarded.";
                    case GONE -> "another message, whose outcome is no longer known.";
                    case SEVERAL -> "other messages.";
                };
    }

    List<String> choices() {
        List<String> choices = new ArrayList<>(
                switch (situation()) {
                    case DELIVERED -> broadcast ? afterBroadcast() : afterDelivery();
                    case DELIVERABLE -> whileDeliverable(others.get(0));
                    case DISCARDED -> afterDiscard();
                    case GONE -> afterRemoval();
                    case SEVERAL -> amongSeveral();
                });
        // The inbox can't link every copy, such as a corrected one with another deduplication key.
        choices.add("The event was delivered another way to " + rightReceivers()
                + ", or no instance will ever need it or should be started by it: discard this one.");
        boolean anyEntered = message.entered() || others.stream().anyMatch(InboxMessage::entered);
        choices.add("You know of an undelivered copy that is not listed here"
                + (anyEntered ? ", or only an entered copy is right and you may not edit messages" : "")
                + ": follow \"Resolve a conflict\" in the manual instead.");
        return choices;
    }

    private static List<String> afterDelivery() {
        return List.of(
                SEPARATE + "retry this one.",
                "Same event, and the other reached the right instance: discard this one."
                        + " Correct any wrong content in your own systems.",
                NEEDED + ", and the other reached the wrong instance,"
                        + " or your own systems show that it had no effect: " + RETRY
                        + " Undo the other in your own systems.");
    }

    private List<String> afterBroadcast() {
        return List.of(
                SEPARATE + "retry this one.",
                "Same event, and no listener still needs it, now or later, and no instance should be started by it:"
                        + " discard this one.",
                "Same event, and " + stillNeeded() + ": " + RETRY + reachesAll());
    }

    /** A published message is kept rather than an entered one, which can't be delivered once its wait has ended. */
    private List<String> whileDeliverable(InboxMessage other) {
        String separate = SEPARATE + "keep both, and retry this one.";
        boolean open = other.state() == MessageState.OPEN;
        // A waiting message is retried too: that renews its time to live, at whose end it may be discarded.
        boolean retry = !open && !other.heldBack();
        if (other.entered() && message.entered()) {
            return amongSeveral();
        } else if (other.entered()) {
            return List.of(separate, NEEDED + ": " + DISCARD_OTHER + onlyThen() + RETRY + reachesAll());
        } else if (message.entered()) {
            return List.of(
                    separate,
                    NEEDED + ": " + (open ? "first park the other if it is wrong. Then " : "") + DISCARD_THIS
                            + ", which was entered." + onlyThen() + "edit the other if it is wrong"
                            + (retry ? ", or else retry it." : ".") + reachesAll());
        }
        return List.of(
                separate,
                NEEDED + ", and the other is right: " + DISCARD_THIS
                        + (retry ? "." + onlyThen() + "retry the other." + reachesAll() : "."),
                NEEDED + ", and the other is wrong: " + DISCARD_OTHER + onlyThen() + RETRY + reachesAll());
    }

    private List<String> afterDiscard() {
        // A discarded message keeps its deduplication key, unless it was entered.
        boolean blocksItsContent = others.stream().anyMatch(other -> !other.entered());
        return List.of(
                SEPARATE + "retry this one.",
                "This one is right, and the event is still needed: retry it." + reachesAll(),
                "This one is wrong, and the event is still needed: edit and retry it." + reachesAll()
                        + (blocksItsContent
                                ? " Don't make it an exact copy of the other, which would be discarded as a duplicate."
                                : ""));
    }

    private List<String> afterRemoval() {
        return List.of(
                SEPARATE + "retry this one.",
                "Same event, and your own systems show that it reached " + rightReceivers() + ": discard this one.",
                "Same event, and they show that " + stillNeeded() + ": " + RETRY + reachesAll());
    }

    private List<String> amongSeveral() {
        boolean unlisted = gone || !complete;
        List<String> choices = new ArrayList<>();
        choices.add((unlisted ? "Your own systems show that no" : "No")
                + " other message reports the same event: retry this one.");
        if (unlisted || others.stream().anyMatch(other -> other.state() == MessageState.DONE)) {
            choices.add("Same event, and a copy reached " + rightReceivers() + ": discard this one. Also discard "
                    + OTHER_COPIES);
        }
        choices.add(NEEDED + ": keep one undelivered copy, a published one if you can,"
                + " and among those a right one if there is one."
                + " Check that it can still be delivered, and park it if it is wrong and open."
                + " Then discard " + OTHER_COPIES
                + onlyThen()
                + "edit the kept one if it is wrong, or else retry it if it is parked or waiting." + reachesAll());
        return choices;
    }

    /** Returns the condition of every retry or edit that follows a discard. */
    private String onlyThen() {
        return " Only if that succeeds, and no copy has meanwhile reached " + rightReceivers() + ", ";
    }

    private String reachesAll() {
        if (!broadcast) {
            return "";
        }
        return " That reaches all waiting listeners, even one that has already received a copy."
                + " Retry at most one copy. An entered broadcast reaches only one listener.";
    }

    private String stillNeeded() {
        return (broadcast ? "a listener" : "the right instance")
                + " still needs it, now or later, or an instance should be started by it";
    }

    private String rightReceivers() {
        return broadcast ? "all listeners and start events that need it now or later" : "the right instance";
    }
}
