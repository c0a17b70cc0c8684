/**
 * Tells which waits a timer ends when it fires. The timer hold, the check that lets a message yield to a timer, and the
 * console all ask {@code InterruptedWaits}.
 */
@NullMarked
package io.github.flowablepubsub.model.timers;

import org.jspecify.annotations.NullMarked;
