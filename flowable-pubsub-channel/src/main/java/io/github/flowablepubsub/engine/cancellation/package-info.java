/**
 * Reports the work that Flowable drops when it cancels a job. This code runs in the application's transactions.
 * {@code CancelledJobs} listens for Flowable's event, and has {@code CancellationReporter} count and log the job after
 * the commit. {@code JobChanges} leaves out the jobs that a migration has replaced.
 */
@NullMarked
package io.github.flowablepubsub.engine.cancellation;

import org.jspecify.annotations.NullMarked;
