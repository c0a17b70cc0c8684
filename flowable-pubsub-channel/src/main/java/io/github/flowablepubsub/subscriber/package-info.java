/**
 * Receives messages from Pub/Sub, stores them in the inbox, and acks them only after the commit. With
 * {@code policy.ack: afterCorrelation}, a message is stored and delivered in one transaction, and acked after that
 * transaction commits.
 *
 * <ul>
 *   <li>During a pause, {@code PullSession} ends its streams, and keeps extending the leases of outstanding messages.
 *   <li>{@code PullStreams} pings a silent stream, and {@code ConnectionProbe} then sends an empty ack request. Without
 *       any status, the connection is rebuilt. gRPC's keep-alive alone would take 40 seconds, because Google permits a
 *       ping only every 30. {@code AckMonitor} notices acks that keep failing, which the client library does not
 *       report.
 *   <li>A stream's flow control is fixed when it opens. After a channel is deployed or removed, each stream is
 *       therefore replaced as soon as its subscription has no outstanding message.
 * </ul>
 *
 * <p>The inputs are the client library's messages. The outputs are stored rows, acks, nacks, and the lanes that have
 * new rows. This package must not know about processes, correlation or delivery retries.
 */
@NullMarked
package io.github.flowablepubsub.subscriber;

import org.jspecify.annotations.NullMarked;
