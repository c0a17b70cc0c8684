package io.github.flowablepubsub.store.transactions;

import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LockWaits;
import io.github.flowablepubsub.support.CloseListener;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that the plugin begins on a connection of the engine, because no transaction manager has done so.
 * Without it, each statement would commit at once, and no lock would hold.
 */
final class OwnTransaction {

    /** Just before the close listener with which Flowable reports the commit. */
    static final int BEFORE_FLOWABLES_COMMIT = 9_999;

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);

    private final Connection connection;
    private @Nullable SQLException lost;
    private boolean committed;
    private boolean ended;

    OwnTransaction(Connection connection) {
        this.connection = connection;
    }

    /** Begins a transaction that commits before the command ends, because the command then closes its connection. */
    static void beginWithin(CommandContext command, Connection connection) throws SQLException {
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
        transaction.begin(command);
    }

    /** Begins the transaction for its first command. If that command fails, the transaction ends. */
    void begin(CommandContext command) throws SQLException {
        command.addCloseListener(new CloseListener() {
            @Override
            public void closeFailure(CommandContext failed) {
                end();
            }
        });
        connection.setAutoCommit(false);
        LockWaits.limit(command);
    }

    /** Adds a further command. If it fails, only its own changes are undone, because the caller may catch the failure. */
    void join(CommandContext command) throws SQLException {
        Savepoint before = connection.setSavepoint();
        command.addCloseListener(new CloseListener() {
            @Override
            public void closed(CommandContext done) {
                try {
                    connection.releaseSavepoint(before);
                } catch (SQLException e) {
                    lost = e;
                }
            }

            @Override
            public void closeFailure(CommandContext failed) {
                rollbackTo(before);
            }
        });
    }

    /** Returns null if the transaction is lost. */
    @Nullable
    Savepoint setSavepoint() {
        try {
            return connection.setSavepoint();
        } catch (SQLException e) {
            lost = e;
            return null;
        }
    }

    /** Undoes the changes since a savepoint, or all changes for null. The transaction stays open. */
    void rollbackTo(@Nullable Savepoint savepoint) {
        try {
            if (savepoint == null) {
                connection.rollback();
            } else {
                connection.rollback(savepoint);
            }
        } catch (SQLException e) {
            lost = e;
        }
    }

    boolean isOpen() {
        return !ended;
    }

    /** Throws if the database has given up the transaction, as MySQL does in a deadlock. */
    void requireIntact() {
        if (lost != null) {
            throw new IllegalStateException("Flowable's database has rolled back the transaction", lost);
        }
    }

    /** Also ends the transaction, because later callbacks may run Flowable's commands on this connection. */
    void commit() {
        if (ended) {
            return;
        }
        try {
            requireIntact();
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
    void end() {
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
