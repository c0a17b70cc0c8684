package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContext;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;

/**
 * Runs something when a plain engine's command has committed. Flowable's own transaction listeners would need a second connection
 * while the first is still held: with a small pool the engine's threads wait for each other.
 */
@Internal
public record AfterCommit(Runnable committed) implements CommandContextCloseListener {

    /** Runs the work once the running command has committed, in its thread; at once without a transaction. It must not throw. */
    public static void run(Runnable work) {
        TransactionContext transaction = Context.getTransactionContext();
        if (transaction == null) {
            work.run();
        } else if (transaction instanceof StandaloneMybatisTransactionContext) {
            Context.getCommandContext().addCloseListener(new AfterCommit(work));
        } else {
            transaction.addTransactionListener(TransactionState.COMMITTED, context -> work.run());
        }
    }

    @Override
    public void closed(CommandContext context) {
        committed.run();
    }

    @Override
    public void closeFailure(CommandContext context) {}

    @Override
    public void closing(CommandContext context) {}

    @Override
    public void afterSessionsFlush(CommandContext context) {}

    @Override
    public Integer order() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean multipleAllowed() {
        return true;
    }
}
