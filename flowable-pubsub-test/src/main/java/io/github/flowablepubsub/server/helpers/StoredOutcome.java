package io.github.flowablepubsub.server.helpers;

import io.github.flowablepubsub.server.support.Internal;
import org.jspecify.annotations.Nullable;

/** The state of a message, as its row in the inbox has it. {@code MessageOutcome} documents each component. */
@Internal
public record StoredOutcome(String channelKey, String state, @Nullable String reason, @Nullable String error) {}
