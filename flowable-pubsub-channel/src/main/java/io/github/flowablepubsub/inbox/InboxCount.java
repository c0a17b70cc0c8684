package io.github.flowablepubsub.inbox;

import org.jspecify.annotations.Nullable;

/**
 * The number of messages that have the same event, state and reason.
 *
 * @param event null for messages whose event key could not be read
 * @param reason the name of a {@link Reason}, or whatever was written by SQL; null if there is none
 */
public record InboxCount(@Nullable String event, MessageState state, @Nullable String reason, Long messages) {}
