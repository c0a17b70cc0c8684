package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.version.FlowableFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.job.api.Job;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.flowable.job.service.impl.persistence.entity.JobEntityImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the lock that an executor's thread has taken on a process instance for an exclusive job, in the two cases in
 * which Flowable forgets to: the job is gone before it runs, or a handler of the job's failure throws. Both happen when
 * a message ends a wait just as the wait's timer fires. The instance's exclusive jobs would then wait for an hour.
 *
 * <p>Only the thread that took a lock releases it, and only while the instance still has that very lock.
 */
@Internal
public final class ForgottenLocks extends AbstractCommandInterceptor {

    private static final Logger log = LoggerFactory.getLogger(ForgottenLocks.class);

    private static final Function<LockExclusiveJobCmd, Job> JOB_OF = FlowableFields.lockedJobReader();

    /** The lock of this thread's latest exclusive job. Empty if Flowable locked nothing for that job. */
    private static final ThreadLocal<@Nullable TakenLock> TAKEN = new ThreadLocal<>();

    private final ProcessEngineConfigurationImpl engine;
    private final InboxTransactions transactions;

    private ForgottenLocks(ProcessEngineConfigurationImpl engine, InboxTransactions transactions) {
        this.engine = engine;
        this.transactions = transactions;
    }

    /** Watches the executor's commands, and the failure handlers that the engine has so far. */
    public static void install(ProcessEngineConfigurationImpl engine, InboxTransactions transactions) {
        if (!(engine.getCommandExecutor() instanceof CommandExecutorImpl chain)) {
            return;
        }
        ForgottenLocks locks = new ForgottenLocks(engine, transactions);

        // The last interceptor runs the command. Just before it, the command's entity cache is open.
        CommandInterceptor previous = chain.getFirst();
        while (previous.getNext().getNext() != null) {
            previous = previous.getNext();
        }
        locks.setNext(previous.getNext());
        previous.setNext(locks);

        JobServiceConfiguration jobs = engine.getJobServiceConfiguration();
        List<AsyncRunnableExecutionExceptionHandler> handlers = new ArrayList<>(
                Objects.requireNonNullElse(jobs.getAsyncRunnableExecutionExceptionHandlers(), List.of()));
        handlers.replaceAll(locks::releasingIfItThrows);
        jobs.setAsyncRunnableExecutionExceptionHandlers(handlers);
    }

    @Override
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        if (command instanceof LockExclusiveJobCmd lock) {
            TAKEN.remove();
            Instant began = now();
            T result = next.execute(config, command, executor);
            // If the job's execution is gone, Flowable locks nothing and goes on. Any lock is then another job's.
            if (JOB_OF.apply(lock) instanceof JobEntity job
                    && wasFound(ExecutionEntityImpl.class, job.getExecutionId())) {
                TAKEN.set(TakenLock.of(job, engine.getAsyncExecutor(), began, now()));
            }
            return result;
        }
        T result = next.execute(config, command, executor);
        if (command instanceof ExecuteAsyncRunnableJobCmd run && !wasFound(JobEntityImpl.class, run.getJobId())) {
            TakenLock lock = takeLockOf(run.getJobId());
            if (lock != null) {
                release(lock, InboxSession.of(Context.getCommandContext()));
            }
        }
        return result;
    }

    /** Flowable unlocks the instance after a failure only if the handlers return. */
    private AsyncRunnableExecutionExceptionHandler releasingIfItThrows(AsyncRunnableExecutionExceptionHandler handler) {
        return (jobs, job, failure) -> {
            try {
                return handler.handleException(jobs, job, failure);
            } catch (RuntimeException | Error e) {
                TakenLock lock = takeLockOf(job.getId());
                if (lock != null) {
                    releaseInNewTransaction(lock);
                }
                throw e;
            }
        };
    }

    private @Nullable TakenLock takeLockOf(String jobId) {
        TakenLock lock = TAKEN.get();
        if (lock == null || !lock.jobId().equals(jobId)) {
            return null;
        }
        TAKEN.remove();
        // An expired lock blocks nobody. A job that was acquired together with this one may have taken an equal lock.
        return lock.earliestExpiry().isBefore(now()) ? null : lock;
    }

    private void releaseInNewTransaction(TakenLock lock) {
        try {
            transactions.call(session -> release(lock, session));
        } catch (RuntimeException e) {
            log.warn(
                    "Instance {} may stay locked until {}, because its lock can't be released after job {} has failed: {}",
                    lock.instanceId(),
                    lock.latestExpiry(),
                    lock.jobId(),
                    DatabaseFailures.summary(e));
        }
    }

    private static boolean release(TakenLock lock, InboxSession session) {
        boolean released = session.engine()
                        .unlockInstance(
                                lock.instanceId(),
                                lock.owner(),
                                Date.from(lock.earliestExpiry()),
                                Date.from(lock.latestExpiry()))
                == 1;
        if (released) {
            log.debug("Released the lock that job {} has left on instance {}", lock.jobId(), lock.instanceId());
        }
        return released;
    }

    /** Returns whether the running command has found this entity, even if it has deleted it since. Runs no query. */
    private static boolean wasFound(Class<?> type, @Nullable String id) {
        return Context.getCommandContext().getSession(EntityCache.class).findInCache(type, id) != null;
    }

    private Instant now() {
        return engine.getClock().getCurrentTime().toInstant();
    }
}
