package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.CloseListener;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContext;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/**
 * Work that runs once the engine's transaction has committed. If the engine manages its own transactions, the work runs
 * in a command close listener. Flowable's transaction listeners take a second connection while the first is still held,
 * which deadlocks a small pool.
 */
@Internal
public final class AfterCommit implements CloseListener {

    private final Runnable work;
    private boolean ran;

    private AfterCommit(Runnable work) {
        this.work = work;
    }

    /**
     * Runs the work on the current thread after the current command has committed, or immediately if there is no
     * transaction. The work must not throw.
     */
    public static void run(Runnable work) {
        TransactionContext transaction = Context.getTransactionContext();
        if (transaction == null) {
            work.run();
            return;
        }
        AfterCommit callback = new AfterCommit(work);
        InboxCommand.track(Context.getCommandContext(), callback);
        if (transaction instanceof StandaloneMybatisTransactionContext) {
            Context.getCommandContext().addCloseListener(callback);
        } else {
            transaction.addTransactionListener(TransactionState.COMMITTED, context -> callback.runOnce());
        }
    }

    void runOnce() {
        if (!ran) {
            ran = true;
            work.run();
        }
    }

    @Override
    public void closed(CommandContext context) {
        runOnce();
    }

    @Override
    public Integer order() {
        return Integer.MAX_VALUE;
    }
}
