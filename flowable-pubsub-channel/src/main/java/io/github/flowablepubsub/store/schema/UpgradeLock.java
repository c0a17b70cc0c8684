package io.github.flowablepubsub.store.schema;

import com.google.common.util.concurrent.Uninterruptibles;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.flowable.common.engine.api.FlowableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks a PostgreSQL table for an upgrade. All other statements on the table queue behind the lock request, so each
 * attempt has a timeout, followed by an equally long pause in which other nodes can work.
 */
final class UpgradeLock {

    /** The lock timeout of each attempt. The timeouts grow so that slow deliveries can finish. */
    static final List<Duration> TIMEOUTS =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(20));

    private static final Logger log = LoggerFactory.getLogger(InboxSchemaManager.class);

    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String CAUSE =
            "a long transaction uses it, such as a backup or a stuck delivery; see pg_stat_activity";

    private UpgradeLock() {}

    /**
     * Locks the table until the connection's transaction ends, with one attempt per timeout. Throws if all attempts
     * fail.
     */
    static void acquire(Connection connection, String table, List<Duration> timeouts) throws SQLException {
        Duration pause = Duration.ZERO;
        for (Duration timeout : timeouts) {
            Uninterruptibles.sleepUninterruptibly(pause);
            if (tryLock(connection, table, timeout)) {
                return;
            }
            log.warn("Can't lock {} for its upgrade within {}: {}", table, timeout, CAUSE);
            pause = timeout;
        }
        throw new FlowableException("Can't lock " + table + " for its upgrade: " + CAUSE
                + ". Start again when that has ended, or stop the other nodes first");
    }

    private static boolean tryLock(Connection connection, String table, Duration timeout) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try (Statement statement = connection.createStatement()) {
            String configured = lockTimeout(statement);
            setLockTimeout(connection, timeout.toMillis() + "ms");
            statement.execute("lock table " + table + " in access exclusive mode");
            setLockTimeout(connection, configured);
            connection.releaseSavepoint(before);
            return true;
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
            connection.rollback(before);
            return false;
        }
    }

    private static String lockTimeout(Statement statement) throws SQLException {
        try (ResultSet setting = statement.executeQuery("show lock_timeout")) {
            setting.next();
            return setting.getString(1);
        }
    }

    private static void setLockTimeout(Connection connection, String value) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("select set_config('lock_timeout', ?, true)")) {
            statement.setString(1, value);
            statement.execute();
        }
    }
}
