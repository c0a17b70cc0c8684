package io.github.flowablepubsub.server;

import org.jspecify.annotations.Nullable;

/**
 * What the inbox says about a message.
 *
 * @param state {@code OPEN}, {@code WAITING}, {@code PARKED}, {@code DONE} or {@code DISCARDED}
 * @param reason such as {@code NO_MATCH} or {@code UNREADABLE}
 * @param error details of the last delivery attempt
 */
public record MessageOutcome(String channelKey, String state, @Nullable String reason, @Nullable String error) {}
