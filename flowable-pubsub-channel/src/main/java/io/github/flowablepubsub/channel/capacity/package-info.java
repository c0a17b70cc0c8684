/**
 * Shares a node's workers, connections and memory among its channels, in both ack modes.
 */
@NullMarked
package io.github.flowablepubsub.channel.capacity;

import org.jspecify.annotations.NullMarked;
