/**
 * Opens waiting rows when their receiver appears, and finds those whose wake-up was lost.
 */
@NullMarked
package io.github.flowablepubsub.wakeup;

import org.jspecify.annotations.NullMarked;
