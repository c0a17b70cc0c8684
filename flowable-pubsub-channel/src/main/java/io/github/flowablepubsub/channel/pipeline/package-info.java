/**
 * Turns a message into events, following the steps of Flowable's inbound pipeline, and derives the message's
 * correlation, order and deduplication keys. This package must not depend on the Pub/Sub client or on the
 * {@code correlation} package.
 */
@NullMarked
package io.github.flowablepubsub.channel.pipeline;

import org.jspecify.annotations.NullMarked;
