/**
 * Runs the SQL on the inbox tables, in the engine's own transactions, and manages their schema. It takes messages to
 * store and guarded changes of rows, and returns the next row of a lane and the lanes with due work. It must not
 * depend on Pub/Sub, the event registry or a channel's policy.
 */
@NullMarked
package io.github.flowablepubsub.store;

import org.jspecify.annotations.NullMarked;
