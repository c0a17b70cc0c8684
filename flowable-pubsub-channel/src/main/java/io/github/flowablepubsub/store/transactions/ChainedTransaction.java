package io.github.flowablepubsub.store.transactions;

import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Ties an {@link OwnTransaction} to the thread's Spring transaction, which holds the writes to the app's database.
 * Ours commits right after Spring's. If that one fails, as when JPA flushes, a message is retried. The opposite
 * sequence would lose the app's writes.
 */
final class ChainedTransaction implements TransactionSynchronization {

    /** The key among Spring's resources of the thread. Spring's own key is the data source. */
    private record Key(DataSource source) {}

    private final Key key;
    private final OwnTransaction transaction;
    private final List<Runnable> afterLateCommit = new ArrayList<>();

    /** Our savepoint for each of Spring's. One of Spring's that is missing is older than our transaction. */
    private final IdentityHashMap<Object, @Nullable Savepoint> savepoints = new IdentityHashMap<>();

    private ChainedTransaction(Key key, OwnTransaction transaction) {
        this.key = key;
        this.transaction = transaction;
    }

    static ChainedTransaction begin(CommandContext command, DataSource source) throws SQLException {
        OwnTransaction transaction = new OwnTransaction(SpringTransaction.holdConnection(source));
        ChainedTransaction chained = new ChainedTransaction(new Key(source), transaction);
        TransactionSynchronizationManager.registerSynchronization(chained);
        chained.resume();
        transaction.begin(command);
        return chained;
    }

    /** Adds the command to the transaction that an earlier command has begun. Returns null if none is open. */
    static @Nullable ChainedTransaction join(CommandContext command, DataSource source) throws SQLException {
        if (TransactionSynchronizationManager.getResource(new Key(source)) instanceof ChainedTransaction chained
                && chained.transaction.isOpen()) {
            chained.transaction.join(command);
            return chained;
        }
        return null;
    }

    /**
     * Runs the work after the commit if the transaction has begun in an {@code afterCommit} callback. Spring calls no
     * such callback that is registered so late, and a new job would stay locked for an hour.
     */
    void afterLateCommit(Runnable work) {
        afterLateCommit.add(work);
    }

    /** Runs before all other callbacks, and before Spring closes the shared connection. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(key);
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.unbindResourceIfPossible(key); // an ended transaction may still be bound
        if (transaction.isOpen()) {
            TransactionSynchronizationManager.bindResource(key, this);
        }
    }

    /** Spring reports savepoints since version 6.2. */
    @Override
    public void savepoint(Object springs) {
        if (transaction.isOpen()) {
            savepoints.put(springs, transaction.setSavepoint());
        }
    }

    @Override
    public void savepointRollback(Object springs) {
        if (transaction.isOpen()) {
            transaction.rollbackTo(savepoints.get(springs));
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        transaction.requireIntact();
    }

    /** If this throws, Spring skips the other {@code afterCommit} callbacks, and the caller gets the exception. */
    @Override
    public void afterCommit() {
        transaction.commit();
    }

    @Override
    public void afterCompletion(int status) {
        TransactionSynchronizationManager.unbindResourceIfPossible(key);
        if (status == STATUS_COMMITTED && transaction.isOpen()) {
            transaction.commit();
            afterLateCommit.forEach(Runnable::run);
        }
        transaction.end();
    }
}
