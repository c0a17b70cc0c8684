/**
 * Helpers that several packages share: threads, log limits, cause chains and text. Apart from the {@code Internal}
 * annotation, it depends on nothing else in the plugin.
 */
@NullMarked
package io.github.flowablepubsub.support;

import org.jspecify.annotations.NullMarked;
