/**
 * Correlates a stored message with process and case instances: finds the matching event subscriptions, selects the
 * receivers and triggers them. Also reports newly committed event subscriptions, which wake waiting messages.
 *
 * <p>{@code LocalInstanceLocks} lets one delivery of the node compete for an instance, and {@code InstanceLocks} takes the
 * lock in the database. A loser rolls back before any step has run. {@code Fanout} triggers more than 20 receivers in
 * batches, each a {@code NestedCommand}. For operators, {@code ReceiverQueries} answers previews and diagnoses without
 * a lock, and {@code ManualDelivery} triggers the chosen receiver.
 *
 * <p>This package takes a message and its channel, and returns an outcome or throws an exception that rolls everything
 * back. It must not depend on message ordering, threads or retries.
 */
@NullMarked
package io.github.flowablepubsub.delivery.correlation;

import org.jspecify.annotations.NullMarked;
