/**
 * Runs the SQL on the inbox tables, in the engine's own transactions. This package stores messages, updates rows with
 * optimistic locking, and finds the lanes with due messages and each lane's next row. It must not depend on Pub/Sub,
 * the event registry or a channel's policy.
 */
@NullMarked
package io.github.flowablepubsub.store;

import org.jspecify.annotations.NullMarked;
