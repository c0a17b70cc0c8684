/**
 * Correlates a stored message with process and case instances: finds the matching subscriptions, selects the receivers
 * and triggers them. It also reports committed subscriptions, which wake waiting messages.
 *
 * <p>It takes a message and its channel, and returns an outcome or throws an exception that rolls everything back. It
 * must not depend on message ordering, threads or retries.
 */
@NullMarked
package io.github.flowablepubsub.correlation;

import org.jspecify.annotations.NullMarked;
