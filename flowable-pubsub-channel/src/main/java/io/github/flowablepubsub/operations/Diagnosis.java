package io.github.flowablepubsub.operations;

import org.jspecify.annotations.Nullable;

/**
 * Why a message is in its state, and what to do. It never quotes the body.
 *
 * @param blockedBy row of the older message that goes first
 */
public record Diagnosis(String cause, String nextStep, @Nullable Long blockedBy) {}
