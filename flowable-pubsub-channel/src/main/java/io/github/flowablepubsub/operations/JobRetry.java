package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.executor.DeadNodes;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.OutboxIds;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.cmd.MoveDeadLetterJobToExecutableJobCmd;
import org.flowable.job.service.impl.cmd.MoveTimerToExecutableJobCmd;
import org.flowable.job.service.impl.persistence.entity.ExternalWorkerJobEntity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a job of a process or case instance executable that has failed, or that a silent node holds up. */
record JobRetry(InboxTransactions transactions, InstanceQueries instances, DeadNodes deadNodes) {
    private static final Logger log = LoggerFactory.getLogger(JobRetry.class);

    private static final ChannelId NO_CHANNEL = new ChannelId("", "");

    /** Retries the job or the outbox row of a failed send. The event keeps its id. */
    boolean retrySend(String job, OperatorAction action) {
        return unlessMoved(job, session -> retrySend(session, job, action));
    }

    boolean retryJob(String instance, String job, OperatorAction action) {
        return unlessMoved(
                job,
                session -> retryJob(session, instance, job, action) != null || unlock(session, instance, job, action));
    }

    /** Retries jobs of process or case instances, each in a transaction of its own. */
    FailedJobs.Retried retryJobs(Collection<String> jobs, InboxBulk.Step step, OperatorAction action) {
        TimeLimit limit = new TimeLimit(step.within());
        Long operation = step.operation();
        if (operation != null) {
            AuditTrail.requireOwn(transactions, operation, action);
        }
        Set<String> distinct = new LinkedHashSet<>(jobs);
        int done = 0;
        List<String> remaining = new ArrayList<>();
        for (String job : distinct) {
            if (limit.isUp()) {
                remaining.add(job);
                continue;
            }
            operation = AuditTrail.resolve(transactions, operation, step.operationKey(), action);
            Long begun = operation;
            OperatorAction marked = AuditTrail.inBulk(action, begun, step.operationKey());
            AtomicReference<Long> first = new AtomicReference<>(begun);
            boolean retried = unlessMoved(job, session -> {
                FailedJob failed = retryJob(session, null, job, marked);
                if (failed != null && begun == null) {
                    first.set(new AuditTrail(session)
                            .bulkBegunWith(failed.instance())
                            .orElseThrow());
                }
                return failed != null;
            });
            if (retried) {
                operation = first.get();
                done++;
            }
        }
        operation = AuditTrail.resolve(transactions, operation, step.operationKey(), action);
        return new FailedJobs.Retried(done, distinct.size() - done - remaining.size(), remaining, operation);
    }

    private boolean unlessMoved(String job, Function<InboxSession, Boolean> retry) {
        try {
            return transactions.call(retry);
        } catch (RuntimeException e) {
            // Flowable inserts the executable job before it deletes the old job. So if another thread moves the job
            // first, the failure may be a duplicate-key error.
            if (!LostRaces.isLost(e)) {
                throw e;
            }
            log.debug("The job executor or another operator moved job {} first", job, e);
            return false;
        }
    }

    private boolean retrySend(InboxSession session, String job, OperatorAction action) {
        Sends.Send send = instances.unsent(session, job);
        Long row = OutboxIds.rowOf(job);
        if (send == null
                || (row == null
                        ? makeExecutable(session, send.instance(), job) == null
                        : session.outbox().retry(row) == 0)) {
            return false;
        }
        ChannelId channel = new ChannelId(Keys.column(send.channel()), send.tenant());
        // Stored format: the console parses "was" and the state. Never reword.
        action.audit(
                session, subject(session, channel, send.instance()), "event " + send.event() + " was " + send.state());
        AfterCommit.run(() -> log.info(
                "Send retried by {} (channel {}, instance {}, job {})",
                Texts.printable(action.actor()),
                channel,
                send.instance(),
                job));
        return true;
    }

    private @Nullable FailedJob retryJob(
            InboxSession session, @Nullable String instance, String job, OperatorAction action) {
        FailedJob failed = makeExecutable(session, instance, job);
        if (failed == null) {
            return null;
        }
        String activity = failed.activityName() == null ? failed.activity() : failed.activityName();
        action.audit(
                session,
                subject(session, NO_CHANNEL, failed.instance()),
                Objects.requireNonNullElse(activity, failed.job())
                        + (failed.state() == FailedJob.State.FAILING ? " was failing" : " was dead-lettered"));
        AfterCommit.run(() -> log.info(
                "Job retried by {} (instance {}, job {})",
                Texts.printable(action.actor()),
                failed.instance(),
                failed.job()));
        return failed;
    }

    private boolean unlock(InboxSession session, String instance, String job, OperatorAction action) {
        if (!deadNodes.unlock(session, instance, job)) {
            return false;
        }
        action.audit(session, subject(session, NO_CHANNEL, instance), "job " + job + " was locked by a silent node");
        AfterCommit.run(() ->
                log.info("Job unlocked by {} (instance {}, job {})", Texts.printable(action.actor()), instance, job));
        return true;
    }

    private ActionMapper.Subject subject(InboxSession session, ChannelId channel, String instance) {
        return instance.isEmpty()
                ? new ActionMapper.Subject(channel, null, null, null, null)
                : new ActionMapper.Subject(channel, null, null, instances.keyOf(session, instance), instance);
    }

    /**
     * Makes a failed job executable, and returns the job as it was before the change. Returns null if the job is not a
     * failing or dead-lettered job of the instance, or if an external worker has locked it.
     */
    private @Nullable FailedJob makeExecutable(InboxSession session, @Nullable String instance, String job) {
        FailedJob failed = instances.failedJob(session, instance, job);
        if (failed == null) {
            return null;
        }
        AbstractEngineConfiguration engine = engineOf(failed.instance());
        JobServiceConfiguration jobs = (JobServiceConfiguration) Objects.requireNonNull(
                engine.getServiceConfigurations().get(EngineConfigurationConstants.KEY_JOB_SERVICE_CONFIG));
        if (failed.state() == FailedJob.State.DEAD_LETTERED) {
            int retries = Math.max(1, jobs.getAsyncExecutorNumberOfRetries());
            engine.getCommandExecutor().execute(new MoveDeadLetterJobToExecutableJobCmd(failed.job(), retries, jobs));
        } else if (failed.state() == FailedJob.State.FAILING) {
            ExternalWorkerJobEntity external =
                    jobs.getExternalWorkerJobEntityManager().findById(failed.job());
            if (external == null) {
                engine.getCommandExecutor().execute(new MoveTimerToExecutableJobCmd(failed.job(), jobs));
            } else if (external.getLockOwner() == null) {
                external.setLockExpirationTime(null); // workers acquire only jobs without a lock
            } else {
                return null;
            }
        } else {
            return null;
        }
        return failed;
    }

    /**
     * Returns the engine that runs an instance. Only that engine's job executor has the handlers for the instance's
     * jobs.
     */
    private static AbstractEngineConfiguration engineOf(String instance) {
        AbstractEngineConfiguration processes = CommandContextUtil.getProcessEngineConfiguration();
        if (CommandContextUtil.getExecutionEntityManager().findById(instance) != null) {
            return processes;
        }
        return processes
                .getEngineConfigurations()
                .getOrDefault(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG, processes);
    }
}
