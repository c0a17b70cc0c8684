/**
 * Checks the instances periodically, and keeps the results for health, metrics and the console. Each {@code Check} runs
 * inside a {@code PeriodicCheck}, under the {@code CheckLock} and a {@code StatementTimeout}. To add a check, add a
 * constant to {@code CheckStatus.Kind}, and the check to {@code InstanceMonitor}. Its thread, gauge and warnings follow
 * from the constant.
 */
@NullMarked
package io.github.flowablepubsub.operations.monitoring;

import org.jspecify.annotations.NullMarked;
