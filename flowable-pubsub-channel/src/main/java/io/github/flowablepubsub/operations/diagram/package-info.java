/**
 * Draws the model of a process instance, with the path that the instance has taken.
 */
@NullMarked
package io.github.flowablepubsub.operations.diagram;

import org.jspecify.annotations.NullMarked;
