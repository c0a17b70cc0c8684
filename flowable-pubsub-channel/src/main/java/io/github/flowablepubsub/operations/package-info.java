/**
 * Lets operators inspect and repair messages, also as dead-letter jobs of the engine, and pause channels.
 */
@NullMarked
package io.github.flowablepubsub.operations;

import org.jspecify.annotations.NullMarked;
