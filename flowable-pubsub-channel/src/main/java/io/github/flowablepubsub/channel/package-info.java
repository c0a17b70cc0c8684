/**
 * Reads {@code .channel} files, tracks the deployed channels, and turns their messages into events. It must not depend
 * on the Pub/Sub client, on correlation, or on Jackson 3, which only Flowable 8 has.
 */
@NullMarked
package io.github.flowablepubsub.channel;

import org.jspecify.annotations.NullMarked;
