package io.github.flowablepubsub.store.transactions;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionListener;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/**
 * The transaction context of a command while Spring keeps synchronizations, in an app whose transactions may belong to
 * another database than the engine's.
 *
 * <p>Flowable gives a listener to whichever Spring transaction is current. In a {@code @Transactional} step, that one
 * commits before the command is flushed. The executor would look for a new job too early, and leave it locked for an
 * hour. So the commit's listeners are held until the command's steps are over.
 */
final class SpringCommand implements TransactionContext {

    private final CommandContext command;
    private final TransactionContext flowables;
    private final AbstractEngineConfiguration engine;
    private final @Nullable ChainedTransaction own;
    private final ListMultimap<TransactionState, TransactionListener> held = ArrayListMultimap.create();
    private boolean flushed;

    SpringCommand(
            CommandContext command,
            TransactionContext flowables,
            AbstractEngineConfiguration engine,
            @Nullable ChainedTransaction own) {
        this.command = command;
        this.flowables = flowables;
        this.engine = engine;
        this.own = own;
    }

    /** Returns whether Spring's callbacks may belong to another transaction than the command's changes. */
    boolean mayOutliveCallbacks() {
        return own == null && SpringTransaction.isNestedWithAnotherManagers(engine);
    }

    @Override
    public void addTransactionListener(TransactionState state, TransactionListener listener) {
        if (!flushed && (state == TransactionState.COMMITTING || state == TransactionState.COMMITTED)) {
            held.put(state, listener);
            return;
        }
        flowables.addTransactionListener(state, listener);
        if (own != null && state == TransactionState.COMMITTED) {
            own.afterLateCommit(() -> listener.execute(command));
        }
    }

    @Override
    public void commit() {
        flushed = true;
        held.forEach(this::addTransactionListener);
        flowables.commit();
    }

    /** If the running transaction is another manager's, Flowable would begin one here that nobody ends. */
    @Override
    public void rollback() {
        if (SpringTransaction.isRunning(engine)) {
            flowables.rollback();
        }
    }
}
