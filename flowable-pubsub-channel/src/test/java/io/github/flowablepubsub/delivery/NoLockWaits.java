package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.support.CloseListener;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Makes a command on MariaDB fail where it would wait for a row lock, so that it loses any deadlock. MariaDB itself
 * rolls back the transaction with fewer locks and writes, and those numbers vary from run to run.
 */
final class NoLockWaits implements CloseListener {

    private NoLockWaits() {}

    static void forRestOf(CommandContext command) {
        execute(command, "set @usual_timeout = @@innodb_lock_wait_timeout, innodb_lock_wait_timeout = 0");
        command.addCloseListener(new NoLockWaits());
    }

    @Override
    public void closed(CommandContext command) {
        restore(command);
    }

    @Override
    public void closeFailure(CommandContext command) {
        restore(command);
    }

    /** The connection returns to a pool. */
    private static void restore(CommandContext command) {
        execute(command, "set innodb_lock_wait_timeout = @usual_timeout");
    }

    private static void execute(CommandContext command, String sql) {
        Connection connection =
                CommandContextUtil.getDbSqlSession(command).getSqlSession().getConnection();
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
