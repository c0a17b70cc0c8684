/**
 * The sample: an order process that waits for its completion, a simulated service provider that publishes the
 * completion to Pub/Sub, and a story that provokes what can happen to a message. The story is printed on the terminal,
 * and its result is the exit code.
 */
@NullMarked
package io.github.flowablepubsub.sample;

import org.jspecify.annotations.NullMarked;
