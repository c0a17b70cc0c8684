/**
 * Wires the plugin together and hooks it into a Flowable engine, with or without Spring. It takes an engine's
 * configuration and the plugin's settings. Only the starter depends on this package.
 */
@NullMarked
package io.github.flowablepubsub.engine;

import org.jspecify.annotations.NullMarked;
