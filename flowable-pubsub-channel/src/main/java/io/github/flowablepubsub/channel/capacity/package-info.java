/**
 * Shares a node's workers, connections and memory among its channels, in both ack modes. {@code docs/sizing.md} has the
 * settings.
 *
 * <p>Workers and connections:
 *
 * <ul>
 *   <li>Each Pub/Sub subscription takes one connection while it stores a batch. Background work takes a few briefly.
 *   <li>Deliveries and send jobs together leave a fifth of the pool to the application. Once an outbound channel is
 *       deployed, send jobs count as one more channel, and one of them may always run.
 *   <li>One worker and one connection stay free for each channel that has none, up to half of all.
 *   <li>With {@code afterCorrelation}, each stream runs up to {@code relay.threads} deliveries, and as many more for
 *       messages that have waited for their instance. All count against {@code consumer.maxConcurrentDeliveries}.
 * </ul>
 *
 * <p>The default of {@code max-message-memory} is far below the heap size, because parsers and JDBC drivers copy a body
 * several times. A compressed body counts with its inflated size too. The limit has three parts:
 *
 * <ul>
 *   <li>Half is for outstanding messages, divided equally among the subscriptions. Each stream may exceed its part by
 *       one message. A subscription's streams share its limits, so {@code parallelPullCount} does not raise them.
 *   <li>A quarter is for batches over 256 KB that are being stored.
 *   <li>A quarter is for bodies over 256 KB that are being delivered. They wait without a worker or connection, and
 *       smaller messages of other keys can pass them.
 * </ul>
 *
 * <p>Half of each quarter is divided among the channels, so a channel that hangs cannot take it from the others. The
 * channels share the other half. A body that needs more than that waits until the whole half is free. If a step then
 * hangs on such a body, only bodies that fit into their own channel's part can proceed.
 */
@NullMarked
package io.github.flowablepubsub.channel.capacity;

import org.jspecify.annotations.NullMarked;
