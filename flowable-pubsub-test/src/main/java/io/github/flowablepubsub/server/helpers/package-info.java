/**
 * The internals of the test helpers. They read and reset the plugin's tables and the engine, find pending work, and call
 * the plugin.
 */
@org.jspecify.annotations.NullMarked
package io.github.flowablepubsub.server.helpers;
