package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.capacity.NodeCapacity;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.JobExecutionObservation;
import org.flowable.job.service.impl.asyncexecutor.JobExecutionObservationProvider;

/**
 * Keeps send jobs within the plugin's share of the connection pool. A job must wait for its turn before its transaction
 * takes a connection, and the executor's observation is the only hook that runs that early and knows the job.
 */
final class SendJobLimit implements JobExecutionObservationProvider {
    private final JobExecutionObservationProvider observations;
    private final NodeCapacity capacity;

    private SendJobLimit(JobExecutionObservationProvider observations, NodeCapacity capacity) {
        this.observations = observations;
        this.capacity = capacity;
    }

    static void install(AbstractAsyncExecutor executor, NodeCapacity capacity) {
        executor.setJobExecutionObservationProvider(
                new SendJobLimit(executor.getJobExecutionObservationProvider(), capacity));
    }

    @Override
    public JobExecutionObservation create(JobInfo job) {
        JobExecutionObservation observation = observations.create(job);
        // A full executor may run a job on the thread that created it, which may hold a permit already.
        boolean nested = Context.getCommandContext() != null;
        return AsyncSendEventJobHandler.TYPE.equals(job.getJobHandlerType()) && !nested
                ? new Limited(observation)
                : observation;
    }

    private final class Limited implements JobExecutionObservation {
        private final JobExecutionObservation observation;
        private boolean acquired;

        Limited(JobExecutionObservation observation) {
            this.observation = observation;
        }

        @Override
        public void start() {
            observation.start();
            try {
                capacity.acquireSendConnection();
                acquired = true;
            } catch (InterruptedException e) {
                // Throwing would leave the job locked. The interrupt fails its publish, and the job is rescheduled.
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void stop() {
            if (acquired) {
                capacity.releaseSendConnection();
            }
            observation.stop();
        }

        @Override
        public Scope lockScope() {
            return observation.lockScope();
        }

        @Override
        public void lockError(Throwable failure) {
            observation.lockError(failure);
        }

        @Override
        public Scope executionScope() {
            return observation.executionScope();
        }

        @Override
        public void executionError(Throwable failure) {
            observation.executionError(failure);
        }
    }
}
