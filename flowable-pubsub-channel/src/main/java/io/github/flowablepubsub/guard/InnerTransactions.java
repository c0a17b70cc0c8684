package io.github.flowablepubsub.guard;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionListener;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContext;
import org.flowable.common.engine.impl.context.Context;

/**
 * Handles the transactions that application code opens around its engine calls, as with {@code REQUIRES_NEW} or a
 * second transaction manager. Flowable still writes in the plugin's transaction, but attaches its listeners to the
 * inner one. The executor would then look for a new job too early, and leave it locked for an hour.
 */
final class InnerTransactions implements TransactionContext {

    private final TransactionContext outer = Context.getTransactionContext();
    private final List<Runnable> postponed = new ArrayList<>();

    /** While the code runs, only an inner transaction can end. */
    private boolean running;

    /** Runs the code, and moves the listeners that fire meanwhile to the plugin's transaction. */
    <T> T watch(Supplier<T> code) {
        if (outer == null || outer instanceof StandaloneMybatisTransactionContext) {
            return code.get();
        }
        running = true;
        Context.setTransactionContext(this);
        try {
            return code.get();
        } finally {
            running = false;
            Context.removeTransactionContext();
            postponed.forEach(Runnable::run);
        }
    }

    /** Runs the work if the current transaction is an inner one, and is rolled back. */
    void onRollback(Runnable work) {
        if (running) {
            outer.addTransactionListener(TransactionState.ROLLED_BACK, context -> {
                if (running) {
                    work.run();
                }
            });
        }
    }

    @Override
    public void addTransactionListener(TransactionState state, TransactionListener listener) {
        if (running && state == TransactionState.ROLLED_BACK) { // an inner commit would drop it without a call
            postponed.add(() -> outer.addTransactionListener(state, listener));
            return;
        }
        outer.addTransactionListener(state, context -> {
            if (running) {
                postponed.add(() -> outer.addTransactionListener(state, listener));
            } else {
                listener.execute(context);
            }
        });
    }

    @Override
    public void commit() {
        outer.commit();
    }

    @Override
    public void rollback() {
        outer.rollback();
    }
}
