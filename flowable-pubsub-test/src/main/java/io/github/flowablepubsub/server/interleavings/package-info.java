/**
 * The internals of the interleavings: they take over the engine, search for sequences of steps, and play and check each
 * run. See docs/contributing/interleavings.md.
 */
@org.jspecify.annotations.NullMarked
package io.github.flowablepubsub.server.interleavings;
