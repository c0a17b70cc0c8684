/**
 * Delivers one message: locks its lane, correlates it, and updates its row in the same transaction.
 */
@NullMarked
package io.github.flowablepubsub.delivery;

import org.jspecify.annotations.NullMarked;
