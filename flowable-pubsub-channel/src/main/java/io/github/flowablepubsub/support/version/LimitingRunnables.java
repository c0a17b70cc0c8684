package io.github.flowablepubsub.support.version;

import org.flowable.common.engine.impl.context.Context;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.asyncexecutor.ExecuteAsyncRunnable;
import org.flowable.job.service.impl.asyncexecutor.ExecuteAsyncRunnableFactory;
import org.flowable.job.service.impl.persistence.entity.JobInfoEntityManager;

/** Applies {@link JobPermits} before Flowable 7.2, by wrapping the runnable of each job. */
record LimitingRunnables(ExecuteAsyncRunnableFactory runnables, String handlerType, JobPermits permits)
        implements ExecuteAsyncRunnableFactory {

    static void install(AbstractAsyncExecutor executor, String handlerType, JobPermits permits) {
        ExecuteAsyncRunnableFactory own = executor.getExecuteAsyncRunnableFactory();
        executor.setExecuteAsyncRunnableFactory(new LimitingRunnables(
                own != null ? own : (job, jobs) -> standardRunnable(executor, job, jobs), handlerType, permits));
    }

    /**
     * Creates the runnable that Flowable's executor uses by default. Uses reflection, because the runnable's
     * constructor gained a parameter in Flowable 7.2.
     */
    private static Runnable standardRunnable(
            AbstractAsyncExecutor executor, JobInfo job, JobServiceConfiguration jobs) {
        try {
            return ExecuteAsyncRunnable.class
                    .getConstructor(
                            JobInfo.class,
                            JobServiceConfiguration.class,
                            JobInfoEntityManager.class,
                            AsyncRunnableExecutionExceptionHandler.class)
                    .newInstance(
                            job,
                            jobs,
                            jobs.getJobEntityManager(),
                            executor.getAsyncRunnableExecutionExceptionHandler());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Can't run job " + job.getId() + " on Flowable " + FlowableVersion.name(), e);
        }
    }

    @Override
    public Runnable createExecuteAsyncRunnable(JobInfo job, JobServiceConfiguration jobs) {
        Runnable runnable = runnables.createExecuteAsyncRunnable(job, jobs);
        return handlerType.equals(job.getJobHandlerType()) ? () -> runLimited(job, runnable) : runnable;
    }

    private void runLimited(JobInfo job, Runnable runnable) {
        // A full executor may run a job on the thread that created the job, and that thread may already hold a permit.
        boolean acquired = Context.getCommandContext() == null && permits.acquireUnlessInterrupted();
        try {
            runnable.run();
        } catch (RuntimeException e) {
            // Locking the instance has failed, and so has releasing the job. Any other failure would have gone to the
            // job's exception handlers.
            permits.lockFailed(job);
            throw e;
        } finally {
            if (acquired) {
                permits.release();
            }
        }
    }
}
