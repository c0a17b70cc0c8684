package io.github.flowablepubsub.model.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A timer event that an instance has reached.
 *
 * @param root the root process instance, or the case instance
 * @param began when the instance reached the timer, by the engine's clock
 * @param waits the waits that the timer ends
 */
@Internal
public record Deadline(String root, String activity, @Nullable String name, Instant began, List<Token> waits) {}
