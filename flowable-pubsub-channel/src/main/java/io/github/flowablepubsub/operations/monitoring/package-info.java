/**
 * Checks the instances periodically, and keeps the results for health, metrics and the console.
 */
@NullMarked
package io.github.flowablepubsub.operations.monitoring;

import org.jspecify.annotations.NullMarked;
