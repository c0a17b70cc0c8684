/**
 * Turns a message into events and keys, in the steps of Flowable's inbound pipeline. It must not depend on the Pub/Sub
 * client or on correlation.
 */
@NullMarked
package io.github.flowablepubsub.pipeline;

import org.jspecify.annotations.NullMarked;
