package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.support.version.FlowableFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.job.api.Job;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.asyncexecutor.ExecuteAsyncRunnable;
import org.flowable.job.service.impl.asyncexecutor.FailedJobCommandFactory;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node that was silent away from the jobs that it has lost meanwhile. Flowable never checks who owns a job: it
 * would start the jobs in its queue, and would fail or unlock a job that its new owner is running. Adds no statement
 * on a node whose heartbeat is on time, apart from {@link RunningJobs#mark}.
 */
final class JobOwnership extends AbstractCommandInterceptor {

    private static final Function<LockExclusiveJobCmd, Job> JOB_OF = FlowableFields.lockedJobReader();

    /** The exclusive job that this thread is about to run, as the executor acquired it. */
    private static final ThreadLocal<@Nullable JobEntity> ACQUIRED = new ThreadLocal<>();

    /** The job whose failure this thread is about to record, as the executor acquired it. */
    private static final ThreadLocal<@Nullable JobEntity> FAILED = new ThreadLocal<>();

    private final JobServiceConfiguration jobs;
    private final Heartbeat heartbeat;

    private JobOwnership(JobServiceConfiguration jobs, Heartbeat heartbeat) {
        this.jobs = jobs;
        this.heartbeat = heartbeat;
    }

    static void install(CommandExecutorImpl chain, JobServiceConfiguration jobs, Heartbeat heartbeat) {
        JobOwnership ownership = new JobOwnership(jobs, heartbeat);
        ownership.setNext(chain.getFirst());
        chain.setFirst(ownership);

        List<AsyncRunnableExecutionExceptionHandler> handlers = new ArrayList<>(
                Objects.requireNonNullElse(jobs.getAsyncRunnableExecutionExceptionHandlers(), List.of()));
        handlers.add(0, (unused, job, failure) -> ownership.refuseFailureOfLost(job, failure));
        jobs.setAsyncRunnableExecutionExceptionHandlers(handlers);

        FailedJobCommandFactory retries = jobs.getFailedJobCommandFactory();
        jobs.setFailedJobCommandFactory((job, failure) -> ownership.unlessLost(job, retries.getCommand(job, failure)));
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the result of a job's command is an Object
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        if (command instanceof LockExclusiveJobCmd lock) {
            ACQUIRED.set(JOB_OF.apply(lock) instanceof JobEntity job ? job : null);
            return next.execute(config, command, executor);
        }
        JobEntity acquired = ACQUIRED.get();
        if (command instanceof ExecuteAsyncRunnableJobCmd run
                && run.getJobEntityManager() == jobs.getJobEntityManager()) {
            ACQUIRED.remove();
            Date expiry = acquired != null && acquired.getId().equals(run.getJobId())
                    ? acquired.getLockExpirationTime()
                    : null;
            return (T) next.execute(config, new CheckedRun(this, run, expiry), executor);
        }
        if (acquired != null && command.getClass().getEnclosingClass() == ExecuteAsyncRunnable.class) {
            // The instance could not be locked, and Flowable now unlocks the job.
            ACQUIRED.remove();
            return next.execute(config, context -> hasLost(acquired) ? null : command.execute(context), executor);
        }
        return next.execute(config, command, executor);
    }

    /** A subclass, so that the other interceptors still recognize the command. */
    private static final class CheckedRun extends ExecuteAsyncRunnableJobCmd {
        private static final long serialVersionUID = 1;

        private final transient JobOwnership ownership;
        private final transient ExecuteAsyncRunnableJobCmd run;
        private final @Nullable Date expiry;

        CheckedRun(JobOwnership ownership, ExecuteAsyncRunnableJobCmd run, @Nullable Date expiry) {
            super(run.getJobId(), run.getJobEntityManager(), run.getJobServiceConfiguration(), run.isUnlock());
            this.ownership = ownership;
            this.run = run;
            this.expiry = expiry;
        }

        @Override
        public @Nullable Object execute(CommandContext context) {
            return ownership.run(run, expiry, context);
        }
    }

    /**
     * The decisive check follows the lock that shows the job to be running. A pause between an earlier check and that
     * lock would let another node release the job.
     */
    private @Nullable Object run(ExecuteAsyncRunnableJobCmd run, @Nullable Date expiry, CommandContext context) {
        JobEntity job = find(run.getJobId()); // Flowable then finds it in the command's cache
        if (job == null) {
            return run.execute(context);
        }
        if (mayHaveLost(expiry) && !isOurs(job, expiry)) {
            throw lost(job.getId());
        }
        boolean marked = RunningJobs.needsMark(job.getJobHandlerType()) && job.isExclusive();
        if (marked) {
            RunningJobs.mark(InboxSession.of(context), job.getId());
            confirm(job, expiry, context);
        }
        Object result = run.execute(context);
        if (!marked && RunningJobs.showsWhileRunning(job.isExclusive(), job.getJobHandlerType())) {
            confirm(job, expiry, context); // the steps are planned, and run after this command
        }
        return result;
    }

    private void confirm(JobEntity job, @Nullable Date expiry, CommandContext context) {
        if (mayHaveLost(expiry)
                && InboxSession.of(context).executors().confirmJob(job.getId(), owner(), expiry) == null) {
            throw lost(job.getId());
        }
    }

    /** Throws for a lost job. If a handler returned true, Flowable would clear the new owner's lock on the instance. */
    private boolean refuseFailureOfLost(JobInfo job, Throwable failure) {
        if (job instanceof JobEntity acquired) {
            if (mayHaveLost(acquired.getLockExpirationTime()) && isKnownToBeLost(acquired)) {
                FlowableOptimisticLockingException refusal = lost(job.getId());
                refusal.addSuppressed(failure);
                throw refusal;
            }
            FAILED.set(acquired);
        }
        return false;
    }

    private boolean isKnownToBeLost(JobEntity acquired) {
        try {
            return jobs.getCommandExecutor().execute(context -> hasLost(acquired));
        } catch (RuntimeException outage) {
            return false; // the handler of send jobs must see an outage
        }
    }

    /** Checks again in the transaction that records a failure, which may have waited long for its connection. */
    private Command<Object> unlessLost(String job, Command<Object> recordFailure) {
        JobEntity acquired = FAILED.get();
        FAILED.remove();
        if (acquired == null || !acquired.getId().equals(job)) {
            return recordFailure;
        }
        return context -> {
            if (hasLost(acquired)) {
                throw lost(job);
            }
            return recordFailure.execute(context);
        };
    }

    /** Reads the job first, because the node can fall silent while the command waits for a connection. */
    private boolean hasLost(JobEntity acquired) {
        JobEntity job = find(acquired.getId());
        Date expiry = acquired.getLockExpirationTime();
        return mayHaveLost(expiry) && (job == null || !isOurs(job, expiry));
    }

    /** @param expiry null if it is unknown, as for a job that was acquired under the global acquire lock */
    private boolean mayHaveLost(@Nullable Date expiry) {
        long lockTime = jobs.getAsyncExecutor().getAsyncJobLockTimeInMillis();
        long left = expiry == null
                ? 0
                : Duration.between(jobs.getClock().getCurrentTime().toInstant(), expiry.toInstant())
                        .toMillis();
        return heartbeat.mayHaveLost(Duration.ofMillis(Math.max(0, lockTime - left)));
    }

    /** The expiry tells this acquisition of the job from a later one by the same node. */
    private boolean isOurs(JobEntity job, @Nullable Date expiry) {
        Date current = job.getLockExpirationTime();
        return owner().equals(job.getLockOwner())
                && (expiry == null
                        || (current != null
                                && current.toInstant().toEpochMilli()
                                        == expiry.toInstant().toEpochMilli()));
    }

    private @Nullable JobEntity find(String id) {
        return jobs.getJobEntityManager().findById(id);
    }

    private String owner() {
        return jobs.getAsyncExecutor().getLockOwner();
    }

    private static FlowableOptimisticLockingException lost(String job) {
        return new FlowableOptimisticLockingException(
                "Job " + job + " no longer belongs to this node, which was silent. Its new owner runs it");
    }
}
