/**
 * Makes the engine's commands atomic, whatever the app's set-up: begins a transaction for an engine that has none, and
 * ties it to the thread's Spring transaction.
 */
@NullMarked
package io.github.flowablepubsub.store.transactions;

import org.jspecify.annotations.NullMarked;
