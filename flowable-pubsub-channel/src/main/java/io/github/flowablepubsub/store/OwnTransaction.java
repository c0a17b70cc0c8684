package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.CloseListener;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.cfg.jta.JtaTransactionContext;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that one of the plugin's commands begins itself, because the engine's transaction manager does not serve
 * the engine's data source. Without it, each statement would commit at once, and no lock would hold.
 */
@Internal
public final class OwnTransaction {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);

    /** Just before the close listener with which Flowable reports the commit. */
    private static final int BEFORE_FLOWABLES_COMMIT = 9_999;

    private final Connection connection;
    private boolean committed;
    private boolean ended;

    private OwnTransaction(Connection connection) {
        this.connection = connection;
    }

    /**
     * Begins a transaction for the command if its connection is in auto-commit mode. Otherwise it sends no statement.
     *
     * @return whether it has begun a transaction
     */
    public static boolean beginIfMissing(CommandContext command) {
        SqlSession session = command.getSession(DbSqlSession.class).getSqlSession();
        AbstractEngineConfiguration engine = CommandContextUtil.getProcessEngineConfiguration(command);
        try {
            if (!session.getConnection().getAutoCommit() || isGlobal(engine)) {
                return false;
            }
            DataSource source = session.getConfiguration().getEnvironment().getDataSource();
            if (SpringTransaction.manages(engine) && SpringTransaction.sharesConnectionsOf(source)) {
                beginBesideSpring(source);
                flushSpringFirst(command, engine);
            } else {
                beginWithin(command, session.getConnection());
            }
            return true;
        } catch (SQLException e) {
            throw new IllegalStateException("Can't begin a transaction", e);
        }
    }

    /** Within a JTA transaction, MySQL's driver still reports auto-commit mode, and refuses a local commit. */
    private static boolean isGlobal(AbstractEngineConfiguration engine) {
        return Context.getTransactionContext() instanceof JtaTransactionContext
                || SpringTransaction.isManagedByJta(engine);
    }

    /**
     * Commits right after Spring's transaction, which holds the steps' writes to the app's database. If that one fails,
     * as when JPA flushes, the message is retried. The opposite sequence would lose those writes.
     */
    private static void beginBesideSpring(DataSource source) throws SQLException {
        OwnTransaction transaction = new OwnTransaction(SpringTransaction.holdConnection(source));
        SpringTransaction.runFirst(transaction::commit, transaction::end);
        transaction.connection.setAutoCommit(false);
    }

    /**
     * Writes to the app's database before Flowable locks its rows. An app's transaction that holds an order's row and
     * then calls Flowable would otherwise deadlock with this command, and neither database would notice.
     */
    private static void flushSpringFirst(CommandContext command, AbstractEngineConfiguration engine) {
        command.addCloseListener(new CloseListener() {
            @Override
            public void closing(CommandContext beforeFlush) {
                SpringTransaction.flush(engine);
            }

            @Override
            public Integer order() {
                return Integer.MAX_VALUE;
            }
        });
    }

    /** Commits before the command ends, because the command then closes its connection. */
    private static void beginWithin(CommandContext command, Connection connection) throws SQLException {
        OwnTransaction transaction = new OwnTransaction(connection);
        command.addCloseListener(new CloseListener() {
            @Override
            public void afterSessionsFlush(CommandContext flushed) {
                transaction.commit();
            }

            @Override
            public Integer order() {
                return BEFORE_FLOWABLES_COMMIT;
            }
        });
        command.addCloseListener(new CloseListener() {
            @Override
            public void closeFailure(CommandContext failed) {
                transaction.end();
            }
        });
        connection.setAutoCommit(false);
    }

    /** Also ends the transaction, because later callbacks may run Flowable's commands on this connection. */
    private void commit() {
        try {
            connection.commit();
            committed = true;
        } catch (SQLException e) {
            throw new IllegalStateException("Can't commit", e);
        } finally {
            end();
        }
    }

    /**
     * Rolls back unless the transaction has committed, and restores auto-commit mode. Not every pool does that, and
     * Flowable's next command on this connection would then never commit.
     */
    private void end() {
        if (ended) {
            return;
        }
        ended = true;
        try {
            if (!committed) {
                connection.rollback();
            }
            connection.setAutoCommit(true);
        } catch (SQLException | RuntimeException e) {
            log.debug("Can't end the transaction, so its connection is aborted", e);
            abort();
        }
    }

    private void abort() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException e) {
            log.debug("Can't abort the connection", e);
        }
    }
}
