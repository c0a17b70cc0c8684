package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.InboxSession;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.jobexecutor.TriggerTimerEventJobHandler;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.UnlockExclusiveJobCmd;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;

/**
 * Asks the {@link HoldRule} before the async executor fires a timer. A held job does not run at all, so it uses up no
 * retry, and no listener hears of it. {@code ManagementService.executeJob} does not pass here.
 */
@Internal
public final class TimerGate extends AbstractCommandInterceptor {

    private final ProcessEngineConfigurationImpl engine;
    private final TimerHolds holds;
    private final BooleanSupplier inOwnSchema;

    private TimerGate(ProcessEngineConfigurationImpl engine, TimerHolds holds, BooleanSupplier inOwnSchema) {
        this.engine = engine;
        this.holds = holds;
        this.inOwnSchema = inOwnSchema;
    }

    /**
     * Adds the gate as the first interceptor. Call it after adding the check that this node still owns a job, so that
     * this check encloses a hold as it does any other run.
     *
     * @param inOwnSchema whether the calling thread works in the database schema whose channels the node consumes
     */
    public static void install(ProcessEngineConfigurationImpl engine, TimerHolds holds, BooleanSupplier inOwnSchema) {
        if (engine.getCommandExecutor() instanceof CommandExecutorImpl chain) {
            TimerGate gate = new TimerGate(engine, holds, inOwnSchema);
            gate.setNext(chain.getFirst());
            chain.setFirst(gate);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the gated command returns the result of the original one
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        return command instanceof ExecuteAsyncRunnableJobCmd run
                ? (T) next.execute(config, new GatedRun(this, run), executor)
                : next.execute(config, command, executor);
    }

    /** A subclass, so that the other interceptors still recognize the command. */
    private static final class GatedRun extends ExecuteAsyncRunnableJobCmd {
        private static final long serialVersionUID = 1;

        private final transient TimerGate gate;
        private final transient ExecuteAsyncRunnableJobCmd run;

        GatedRun(TimerGate gate, ExecuteAsyncRunnableJobCmd run) {
            super(run.getJobId(), run.getJobEntityManager(), run.getJobServiceConfiguration(), run.isUnlock());
            this.gate = gate;
            this.run = run;
        }

        @Override
        public @Nullable Object execute(CommandContext context) {
            return gate.putsAside(run, context) ? null : run.execute(context);
        }
    }

    private boolean putsAside(ExecuteAsyncRunnableJobCmd run, CommandContext context) {
        // Flowable then finds the job in the command's cache.
        if (!(run.getJobEntityManager().findById(run.getJobId()) instanceof JobEntity job)
                || !isDueTimer(job)
                || !inOwnSchema.getAsBoolean()) {
            return false;
        }
        InboxSession session = InboxSession.of(context);
        Hold hold = holds.rule(session)
                .hold(job.getExecutionId(), job.getDuedate().toInstant())
                .orElse(null);
        if (hold == null) {
            return false;
        }
        if (run.isUnlock()) {
            new UnlockExclusiveJobCmd(job, run.getJobServiceConfiguration()).execute(context);
        }
        // The job changes its owner last: after the check of that owner, and after the instance, as in a delivery.
        CommandContextUtil.getAgenda(context).planOperation(() -> holds.hold(session, job, hold));
        return true;
    }

    /** A timer whose date is still to come was made executable by hand. */
    private boolean isDueTimer(JobEntity job) {
        Instant now = engine.getClock().getCurrentTime().toInstant();
        return firesTimerEvent(job) && !job.getDuedate().toInstant().isAfter(now);
    }

    static boolean firesTimerEvent(Job job) {
        return TriggerTimerEventJobHandler.TYPE.equals(job.getJobHandlerType())
                && job.getExecutionId() != null
                && job.getDuedate() != null;
    }
}
