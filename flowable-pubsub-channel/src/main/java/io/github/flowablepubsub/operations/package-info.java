/**
 * Lets operators inspect, retry and discard messages, also as dead-letter jobs of the engine. Retention clears and
 * removes finished messages.
 */
@NullMarked
package io.github.flowablepubsub.operations;

import org.jspecify.annotations.NullMarked;
