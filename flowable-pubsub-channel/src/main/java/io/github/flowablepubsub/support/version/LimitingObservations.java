package io.github.flowablepubsub.support.version;

import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.JobExecutionObservation;
import org.flowable.job.service.impl.asyncexecutor.JobExecutionObservationProvider;

/**
 * Applies {@link JobPermits} through the async executor's {@code JobExecutionObservation} hook, which receives the job
 * before the job's transaction takes a database connection. This class can only be loaded with Flowable 7.2 or later.
 */
record LimitingObservations(JobExecutionObservationProvider observations, String handlerType, JobPermits permits)
        implements JobExecutionObservationProvider {

    static void install(AbstractAsyncExecutor executor, String handlerType, JobPermits permits) {
        executor.setJobExecutionObservationProvider(
                new LimitingObservations(executor.getJobExecutionObservationProvider(), handlerType, permits));
    }

    @Override
    public JobExecutionObservation create(JobInfo job) {
        JobExecutionObservation observation = observations.create(job);
        // A full executor may run a job on the thread that created the job, and that thread may already hold a permit.
        boolean nested = Context.getCommandContext() != null;
        return handlerType.equals(job.getJobHandlerType()) && !nested ? new Limited(observation, job) : observation;
    }

    private final class Limited implements JobExecutionObservation {
        private final JobExecutionObservation observation;
        private final JobInfo job;
        private boolean acquired;

        /**
         * Whether locking the job's process instance has failed. Set when locking starts, and cleared when the job runs
         * or another job has the lock. Waiting for an error is not enough: Flowable reports none if releasing the job
         * fails too.
         */
        private boolean lockFailed;

        Limited(JobExecutionObservation observation, JobInfo job) {
            this.job = job;
            this.observation = observation;
        }

        @Override
        public void start() {
            observation.start();
            acquired = permits.acquireUnlessInterrupted();
        }

        @Override
        public void stop() {
            if (acquired) {
                permits.release();
            }
            if (lockFailed) {
                permits.lockFailed(job);
            }
            observation.stop();
        }

        @Override
        public Scope lockScope() {
            lockFailed = true;
            return observation.lockScope();
        }

        @Override
        public void lockError(Throwable failure) {
            lockFailed = !(failure instanceof FlowableOptimisticLockingException);
            observation.lockError(failure);
        }

        @Override
        public Scope executionScope() {
            lockFailed = false;
            return observation.executionScope();
        }

        @Override
        public void executionError(Throwable failure) {
            observation.executionError(failure);
        }
    }
}
