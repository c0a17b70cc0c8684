/**
 * Clears and removes finished rows, and hands them to archive hooks first.
 */
@NullMarked
package io.github.flowablepubsub.retention;

import org.jspecify.annotations.NullMarked;
