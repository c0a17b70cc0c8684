/**
 * Sets waiting rows to {@code OPEN} when their receiver appears. Also finds the rows that were missed, as after a
 * crash.
 */
@NullMarked
package io.github.flowablepubsub.delivery.wakeup;

import org.jspecify.annotations.NullMarked;
