package io.github.flowablepubsub.publisher;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.capacity.NodeCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.asyncexecutor.DefaultAsyncRunnableExecutionExceptionHandler;

/** Hooks the retries and the concurrency limit of send jobs into an engine's job service. */
@Internal
public final class SendJobs {

    /** Flowable 7.1 has no job observations, and can't load {@link SendJobLimit}. */
    private static final boolean HAS_OBSERVATIONS =
            AbstractAsyncExecutor.class.getResource("JobExecutionObservation.class") != null;

    private SendJobs() {}

    public static void install(ProcessEngineConfigurationImpl engine, NodeCapacity capacity) {
        JobServiceConfiguration jobs = engine.getJobServiceConfiguration();
        SendJobRetries retries = new SendJobRetries(jobs, jobs.getFailedJobCommandFactory());
        jobs.setFailedJobCommandFactory(retries);

        // After the application's handlers, and before Flowable's, which takes every failure.
        List<AsyncRunnableExecutionExceptionHandler> handlers = new ArrayList<>(
                Objects.requireNonNullElse(jobs.getAsyncRunnableExecutionExceptionHandlers(), List.of()));
        int standard = Iterables.indexOf(handlers, DefaultAsyncRunnableExecutionExceptionHandler.class::isInstance);
        handlers.add(standard < 0 ? handlers.size() : standard, retries);
        jobs.setAsyncRunnableExecutionExceptionHandlers(handlers);

        if (HAS_OBSERVATIONS && engine.getAsyncExecutor() instanceof AbstractAsyncExecutor executor) {
            SendJobLimit.install(executor, capacity);
        }
    }
}
