package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.transactions.MissingTransactions;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The outbox rows of one Spring transaction. Loaded only for an engine that Spring manages. */
final class SpringSends implements TransactionSynchronization {

    /** Also the key among Spring's resources of the thread. */
    private final CallerSends callers;

    private final List<CallerSends.Send> sends = new ArrayList<>();

    /** How many of the sends were made before the commit. The others come from after-commit callbacks. */
    private int beforeCommit;

    private SpringSends(CallerSends callers) {
        this.callers = callers;
    }

    static boolean hasCallbacks() {
        return TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Returns whether the thread has a transaction in which the engine can write. */
    static boolean canJoin(AbstractEngineConfiguration engine) {
        return hasCallbacks() && isWritable() && MissingTransactions.joinsSpringsTransactions(engine);
    }

    /** Returns whether the code runs in an after-completion callback, and can still write on the connection. */
    static boolean isCompleting() {
        return !hasCallbacks() && isWritable();
    }

    private static boolean isWritable() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** Returns whether the command writes on the connection that a new command would join. Needs {@link #canJoin}. */
    static boolean sharesConnection(CommandContext command, AbstractEngineConfiguration engine) {
        Connection connection =
                command.getSession(DbSqlSession.class).getSqlSession().getConnection();
        return DataSourceUtils.isConnectionTransactional(
                DataSourceUtils.getTargetConnection(connection),
                ((DelegatingDataSource) engine.getDataSource()).getTargetDataSource());
    }

    /** Returns whether the code has asked for no transaction, as with {@code NOT_SUPPORTED}. */
    static boolean isSuspended() {
        return hasCallbacks() && !TransactionSynchronizationManager.isActualTransactionActive();
    }

    static void add(CallerSends callers, List<CallerSends.Send> sends) {
        if (TransactionSynchronizationManager.getResource(callers) instanceof SpringSends earlier) {
            earlier.sends.addAll(sends);
            return;
        }
        SpringSends first = new SpringSends(callers);
        first.sends.addAll(sends);
        TransactionSynchronizationManager.registerSynchronization(first);
        first.resume();
    }

    /** Runs when a second data source has its connection back, and before the app's listeners send more. */
    @Override
    public int getOrder() {
        return DataSourceUtils.CONNECTION_SYNCHRONIZATION_ORDER + 1;
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(callers);
    }

    @Override
    public void resume() {
        suspend(); // an ended transaction may still be bound
        TransactionSynchronizationManager.bindResource(callers, this);
    }

    @Override
    public void beforeCompletion() {
        beforeCommit = sends.size();
    }

    /** JPA flushes after {@link #beforeCompletion}, and an entity listener may send. */
    @Override
    public void afterCommit() {
        beforeCommit = sends.size();
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        if (status == STATUS_COMMITTED) {
            callers.committed(sends.subList(0, beforeCommit), callers::inCurrentTransaction);
            callers.madeAfterCommit(sends.subList(beforeCommit, sends.size()));
        } else {
            callers.abandon(sends);
        }
    }
}
