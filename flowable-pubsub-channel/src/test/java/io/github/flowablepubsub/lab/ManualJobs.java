package io.github.flowablepubsub.lab;

import java.util.Comparator;
import java.util.Optional;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.asyncexecutor.DefaultAsyncJobExecutor;

/** Runs the jobs of an engine whose executor is off, on the calling thread, with the locks that an executor takes. */
public record ManualJobs(ProcessEngine engine) {
    private static final int MAX_JOBS = 1000;

    /** Runs one job, or retries a failed one. Returns false if there is none. */
    public boolean runNext() {
        ManagementService jobs = engine.getManagementService();
        jobs.createTimerJobQuery().messages().list().forEach(failed -> jobs.moveTimerToExecutableJob(failed.getId()));
        Optional<Job> next = jobs.createJobQuery().list().stream()
                .min(Comparator.comparing(job -> String.valueOf(job.getElementId())));
        next.ifPresent(job -> new OnCallingThread(engine).run(job));
        return next.isPresent();
    }

    public void run(Job job) {
        new OnCallingThread(engine).run(job);
    }

    public void runAll() {
        for (int count = 0; runNext(); count++) {
            if (count > MAX_JOBS) {
                throw new AssertionError("The jobs do not end");
            }
        }
    }

    /** Has Flowable build the job's runnable, whose constructor differs between versions. */
    private static final class OnCallingThread extends DefaultAsyncJobExecutor {
        OnCallingThread(ProcessEngine engine) {
            setJobServiceConfiguration(
                    engine.getProcessEngineConfiguration().getAsyncExecutor().getJobServiceConfiguration());
            initializeJobEntityManager();
        }

        void run(Job job) {
            createRunnableForJob(job).run();
        }
    }
}
