package io.github.flowablepubsub.operations;

import org.jspecify.annotations.Nullable;

/**
 * An explanation of why a message is in its state, and what to do about it. It never quotes the body.
 *
 * @param blockedBy row id of the older message that goes first; null if there is none
 */
public record Diagnosis(String cause, String nextStep, @Nullable Long blockedBy) {}
