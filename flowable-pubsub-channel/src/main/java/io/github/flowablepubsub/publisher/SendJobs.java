package io.github.flowablepubsub.publisher;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.job.api.Job;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.JobProcessor;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.asyncexecutor.DefaultAsyncRunnableExecutionExceptionHandler;

/** Hooks the event ids, retries, lock recovery and concurrency limit of send jobs into an engine's job service. */
@Internal
public final class SendJobs {

    private SendJobs() {}

    public static void install(ProcessEngineConfigurationImpl engine, NodeCapacity capacity, Duration databaseTimeout) {
        JobServiceConfiguration jobs = engine.getJobServiceConfiguration();
        List<JobProcessor> processors = new ArrayList<>(Objects.requireNonNullElse(jobs.getJobProcessors(), List.of()));
        processors.add(new EventIds(jobs));
        jobs.setJobProcessors(processors);
        MigratedRequests.addTo(engine);

        SendJobLocks locks = new SendJobLocks(engine);
        engine.addEngineLifecycleListener(locks);
        engine.getEventDispatcher().addEventListener(new SendJobHandover(locks));

        SendJobRetries retries = new SendJobRetries(jobs, jobs.getFailedJobCommandFactory());
        jobs.setFailedJobCommandFactory(retries);

        // Add our handler after the application's handlers, and before Flowable's, which handles every failure.
        List<AsyncRunnableExecutionExceptionHandler> handlers = new ArrayList<>(
                Objects.requireNonNullElse(jobs.getAsyncRunnableExecutionExceptionHandlers(), List.of()));
        int standard = Iterables.indexOf(handlers, DefaultAsyncRunnableExecutionExceptionHandler.class::isInstance);
        int position = standard < 0 ? handlers.size() : standard;
        List<AsyncRunnableExecutionExceptionHandler> later = List.copyOf(handlers.subList(position, handlers.size()));
        handlers.add(position, new SendJobFailures(retries, later, locks, databaseTimeout));
        jobs.setAsyncRunnableExecutionExceptionHandlers(handlers);

        if (engine.getAsyncExecutor() instanceof AbstractAsyncExecutor executor) {
            SendJobLimit.install(executor, capacity, locks);
        }
    }

    /** Returns whether the command is sending this job's event. */
    public static boolean isRunning(Job job, CommandContext command) {
        return command.getAttribute(SendReceipts.SENDER) instanceof ExecutionEntity sender
                && sender.getId().equals(job.getExecutionId());
    }

    public static boolean isSend(JobInfo job) {
        return AsyncSendEventJobHandler.TYPE.equals(job.getJobHandlerType());
    }
}
