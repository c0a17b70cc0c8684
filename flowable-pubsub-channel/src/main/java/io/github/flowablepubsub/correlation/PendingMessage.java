package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.pipeline.ParsedMessage;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * A stored message whose receivers are to be searched for.
 *
 * @param waitingSince when it began to wait; null if it has not, or if an operator has reopened it
 * @param age how long ago it was received, when its row was read
 */
@Internal
public record PendingMessage(ParsedMessage parsed, @Nullable OffsetDateTime waitingSince, Duration age) {}
