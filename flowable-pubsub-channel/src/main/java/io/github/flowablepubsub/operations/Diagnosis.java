package io.github.flowablepubsub.operations;

import org.jspecify.annotations.Nullable;

/**
 * An explanation of why a message is in its state, and what to do about it. It never quotes the body.
 *
 * @param blockedBy row id of the older message that goes first; null if there is none
 * @param enteredInstead row id of the message that an operator entered with the same event and key, if this one has no
 *     receiver or conflicts with another; else null. Retention may have removed that row
 */
public record Diagnosis(String cause, String nextStep, @Nullable Long blockedBy, @Nullable Long enteredInstead) {

    /** Creates a diagnosis that names no entered message. */
    public Diagnosis(String cause, String nextStep, @Nullable Long blockedBy) {
        this(cause, nextStep, blockedBy, null);
    }
}
