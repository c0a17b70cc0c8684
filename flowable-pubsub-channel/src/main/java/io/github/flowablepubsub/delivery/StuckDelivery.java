package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.events.InboxEvent;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A delivery on this node that has taken longer than {@code flowable.pubsub.relay.stuck-after}.
 *
 * @param activity where its process was when that was noticed; null if it was in none
 */
public record StuckDelivery(InboxEvent.Message message, @Nullable String activity, Duration running, String thread) {}
