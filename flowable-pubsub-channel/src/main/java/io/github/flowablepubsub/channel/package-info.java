/**
 * Loads and validates {@code .channel} files, and tracks the deployed channels. It must not depend on the Pub/Sub
 * client, on correlation, or on Jackson 3, which only Flowable 8 has.
 */
@NullMarked
package io.github.flowablepubsub.channel;

import org.jspecify.annotations.NullMarked;
