/**
 * Helpers that several packages share: threads, log limits, cause chains and text. It depends on no other package.
 */
@NullMarked
package io.github.flowablepubsub.support;

import org.jspecify.annotations.NullMarked;
