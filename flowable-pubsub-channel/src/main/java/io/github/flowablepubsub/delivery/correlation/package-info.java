/**
 * Correlates a stored message with process and case instances: finds the matching event subscriptions, selects the
 * receivers and triggers them. Also reports newly committed event subscriptions, which wake waiting messages.
 *
 * <p>This package takes a message and its channel, and returns an outcome or throws an exception that rolls everything
 * back. It must not depend on message ordering, threads or retries.
 */
@NullMarked
package io.github.flowablepubsub.delivery.correlation;

import org.jspecify.annotations.NullMarked;
