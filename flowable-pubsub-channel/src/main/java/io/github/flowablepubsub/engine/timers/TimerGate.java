package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.TimerMapper;
import io.github.flowablepubsub.store.TimerMapper.DueTimer;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.UnlockExclusiveJobCmd;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;

/**
 * Asks the {@link HoldRule} before an async executor fires a timer. A held job does not run at all, so it uses up no
 * retry, and no listener hears of it. {@code ManagementService.executeJob} does not pass here.
 *
 * <p>A job's transaction may be REPEATABLE READ, and then misses the newest rows of the inbox. So if a timer ends one of
 * our waits, that transaction ends without a change. The rule gets one of its own, and a third holds or fires the timer.
 */
@Internal
public final class TimerGate extends AbstractCommandInterceptor {

    private final AbstractEngineConfiguration engine;
    private final TimerHolds holds;
    private final BooleanSupplier inOwnSchema;

    private TimerGate(AbstractEngineConfiguration engine, TimerHolds holds, BooleanSupplier inOwnSchema) {
        this.engine = engine;
        this.holds = holds;
        this.inOwnSchema = inOwnSchema;
    }

    /**
     * Adds the gate as the first interceptor of a process or case engine. Call it after adding the check that this node
     * still owns a job, so that this check encloses a hold as it does any other run.
     *
     * @param inOwnSchema whether the calling thread works in the database schema whose channels the node consumes
     */
    public static void install(AbstractEngineConfiguration engine, TimerHolds holds, BooleanSupplier inOwnSchema) {
        if (engine.getCommandExecutor() instanceof CommandExecutorImpl chain) {
            TimerGate gate = new TimerGate(engine, holds, inOwnSchema);
            gate.setNext(chain.getFirst());
            chain.setFirst(gate);
        }
    }

    /** A timer that the rule must judge, and the revision of its job. */
    private record Question(DueTimer timer, int revision) {}

    @Override
    @SuppressWarnings("unchecked") // the gated command returns the result of the original one
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        if (!(command instanceof ExecuteAsyncRunnableJobCmd run)) {
            return next.execute(config, command, executor);
        }
        Object result = next.execute(config, new GatedRun(run, context -> runOrAsk(run, context)), executor);
        return (T) (result instanceof Question question ? answer(question, run, config, executor) : result);
    }

    /**
     * Tries again at once if the timer loses a race, as with a message for another branch. Flowable's own retry would
     * give it a new due date, and so let the messages go first that have come too late.
     */
    private Object answer(
            Question question, ExecuteAsyncRunnableJobCmd run, CommandConfig config, CommandExecutor executor) {
        for (int tries = 1; ; tries++) {
            Hold hold = holds.decide(question.timer()).orElse(null);
            try {
                return next.execute(
                        config, new GatedRun(run, context -> runOrHold(run, question, hold, context)), executor);
            } catch (RuntimeException e) {
                boolean again = tries < LostRaces.MAX_TRIES
                        && LostRaces.isLost(e, DatabaseFailures.kind(e), /* inApplication= */ true)
                        && next.execute(config, context -> isUnchanged(run, question), executor);
                if (!again) {
                    throw e;
                }
            }
        }
    }

    private static boolean isUnchanged(ExecuteAsyncRunnableJobCmd run, Question question) {
        return run.getJobEntityManager().findById(run.getJobId()) instanceof JobEntity job
                && job.getRevision() == question.revision();
    }

    /** A subclass, so that the other interceptors still recognize the command. */
    private static final class GatedRun extends ExecuteAsyncRunnableJobCmd {
        private static final long serialVersionUID = 1;

        private final transient Function<CommandContext, @Nullable Object> work;

        GatedRun(ExecuteAsyncRunnableJobCmd run, Function<CommandContext, @Nullable Object> work) {
            super(run.getJobId(), run.getJobEntityManager(), run.getJobServiceConfiguration(), run.isUnlock());
            this.work = work;
        }

        @Override
        public @Nullable Object execute(CommandContext context) {
            return work.apply(context);
        }
    }

    private @Nullable Object runOrAsk(ExecuteAsyncRunnableJobCmd run, CommandContext context) {
        // Flowable then finds the job in the command's cache.
        if (run.getJobEntityManager().findById(run.getJobId()) instanceof JobEntity job) {
            DueTimer timer = timerOf(job);
            if (timer != null
                    && isDue(timer)
                    && inOwnSchema.getAsBoolean()
                    && holds.rule(InboxSession.of(context)).concerns(timer)) {
                return new Question(timer, job.getRevision());
            }
        }
        return run.execute(context);
    }

    private @Nullable Object runOrHold(
            ExecuteAsyncRunnableJobCmd run, Question question, @Nullable Hold hold, CommandContext context) {
        if (!(run.getJobEntityManager().findById(run.getJobId()) instanceof JobEntity job)) {
            return run.execute(context);
        } else if (job.getRevision() != question.revision()) {
            throw new FlowableOptimisticLockingException("Job " + job.getId() + " was changed by another transaction");
        } else if (hold == null) {
            return run.execute(context);
        }
        if (run.isUnlock()) {
            new UnlockExclusiveJobCmd(job, run.getJobServiceConfiguration()).execute(context);
        }
        Runnable putAside = () -> holds.hold(InboxSession.of(context), job, hold);
        if (question.timer().ofCase()) {
            putAside.run();
        } else {
            // The job changes its owner last: after the check of that owner, and after the instance, as in a delivery.
            CommandContextUtil.getAgenda(context).planOperation(putAside);
        }
        return null;
    }

    /** A timer whose date is still to come was made executable by hand. */
    private boolean isDue(DueTimer timer) {
        return !timer.due().isAfter(engine.getClock().getCurrentTime().toInstant());
    }

    /** Returns null unless the job fires a timer event of a running instance. */
    static @Nullable DueTimer timerOf(Job job) {
        boolean ofCase = TimerMapper.CASE_TIMER.equals(job.getJobHandlerType());
        String token = ofCase ? job.getSubScopeId() : job.getExecutionId();
        if (token == null
                || job.getDuedate() == null
                || !(ofCase || TimerMapper.PROCESS_TIMER.equals(job.getJobHandlerType()))) {
            return null;
        }
        Instant due = job.getDuedate().toInstant();
        return new DueTimer(token, ofCase, due);
    }
}
