package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.sql.SQLException;
import java.sql.Statement;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/**
 * Ends a deadlock that spans the engine's and the app's database, which neither of them can see. One party of such a
 * deadlock always waits in the engine's database. Only PostgreSQL would let it wait for ever.
 */
@Internal
public final class LockWaits {

    private static final String LIMITED = LockWaits.class.getName();
    private static final String LIMIT =
            "select set_config('lock_timeout', '30s', true) where current_setting('lock_timeout') = '0'";

    private LockWaits() {}

    /** Gives the command's transaction a lock timeout, unless it has one. */
    public static void limit(CommandContext command) throws SQLException {
        DbSqlSession session = command.getSession(DbSqlSession.class);
        if (session.getDbSqlSessionFactory().getDatabaseType().equals("postgres")) {
            command.addAttribute(LIMITED, true);
            try (Statement statement = session.getSqlSession().getConnection().createStatement()) {
                statement.execute(LIMIT);
            }
        }
    }

    /** Sets the limit again after a commit within the command. */
    public static void restore(CommandContext command) throws SQLException {
        if (command.getAttribute(LIMITED) != null) {
            limit(command);
        }
    }
}
