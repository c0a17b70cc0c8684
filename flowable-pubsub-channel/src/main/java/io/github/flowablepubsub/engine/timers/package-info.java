/**
 * Holds a timer that would end a wait behind a message that came in time. {@code HoldRule} decides, {@code TimerGate}
 * asks it before an async executor fires a timer, and {@code TimerHolds} releases the timers again.
 */
@NullMarked
package io.github.flowablepubsub.engine.timers;

import org.jspecify.annotations.NullMarked;
