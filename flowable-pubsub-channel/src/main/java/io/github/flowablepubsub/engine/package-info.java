/**
 * Wires the plugin together and hooks it into a Flowable engine, with or without Spring. It takes an engine's
 * configuration and the plugin's settings. Only the starter depends on this package.
 *
 * <p>{@code BackgroundTasks.start} lists the recurring work with its intervals, except the heartbeat of
 * {@code DeadNodes}. Each loop that must not wait for other work has a thread of its own, and the rest shares
 * {@code pubsub-scheduler}. All thread names begin with {@code pubsub-}. Only the starter's {@code pubsub-keep-alive}
 * is no daemon thread.
 */
@NullMarked
package io.github.flowablepubsub.engine;

import org.jspecify.annotations.NullMarked;
