/**
 * Sets waiting rows to {@code OPEN} when their receiver appears. {@code MissedWakeUps} finds the rows that were missed,
 * as after a crash.
 *
 * <p>{@code FLW_PUBSUB_MATCH_KEY} records which subscriptions would fit a waiting row. {@code SubscriptionListener}
 * reports each new subscription after its commit, and {@code AvailableListeners} each case listener that becomes
 * available. {@code InboxDelivery} checks once more after its own commit, so whoever commits second sees the other.
 *
 * <p>An early message of a look-up has no match keys. It is due after a backoff, and the sweep opens it. After a
 * delivery, {@code LaneOrder} opens the lane's buffered rows, and restarts their backoff.
 */
@NullMarked
package io.github.flowablepubsub.delivery.wakeup;

import org.jspecify.annotations.NullMarked;
