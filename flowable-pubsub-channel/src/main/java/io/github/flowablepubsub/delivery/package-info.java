/**
 * Delivers one message: locks its lane, has it correlated, and writes what becomes of its row in the same transaction.
 */
@NullMarked
package io.github.flowablepubsub.delivery;

import org.jspecify.annotations.NullMarked;
