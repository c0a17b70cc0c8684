package io.github.flowablepubsub.server.interleavings;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.util.CommandContextUtil;

/** Holds a job while a message overtakes it, unless the delivery needs a lock that the job has. */
final class JobLocks {

    /** Finds the sessions that wait for a lock of the asking session, by Flowable's name of the database. */
    private static final Map<String, String> BLOCKED = Map.of(
            "h2", "select 1 from INFORMATION_SCHEMA.SESSIONS where BLOCKER_ID = SESSION_ID()",
            "postgres", "select 1 from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))");

    private static final Duration POLL = Duration.ofMillis(20);

    /** How long a delivery may take until it counts as blocked, if the database has reported no lock. */
    private static final Duration UNLESS_REPORTED = Duration.ofSeconds(5);

    /** How long a delivery may take on a database that is not asked for its locks. */
    private static final Duration UNASKED = Duration.ofSeconds(1);

    /** How the wait for a delivery has ended. */
    enum Result {
        DELIVERED,
        BLOCKED,
        TIMED_OUT
    }

    private JobLocks() {}

    /** Waits for the delivery on the job's thread. */
    static Result awaitUnlessBlocked(Future<?> delivery, CommandContext job) {
        String query = BLOCKED.get(
                CommandContextUtil.getProcessEngineConfiguration(job).getDatabaseType());
        long end = System.nanoTime() + (query == null ? UNASKED : UNLESS_REPORTED).toNanos();
        while (!endsSoon(delivery)) {
            if (query != null && findsRow(query, job)) {
                return Result.BLOCKED;
            } else if (System.nanoTime() - end > 0) {
                return Result.TIMED_OUT;
            }
        }
        return Result.DELIVERED;
    }

    private static boolean endsSoon(Future<?> delivery) {
        try {
            delivery.get(POLL.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException thrownAfterTheJob) {
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private static boolean findsRow(String sql, CommandContext job) {
        Connection connection =
                CommandContextUtil.getDbSqlSession(job).getSqlSession().getConnection();
        try (PreparedStatement query = connection.prepareStatement(sql);
                ResultSet rows = query.executeQuery()) {
            return rows.next();
        } catch (SQLException mayNotReadLocks) {
            return false;
        }
    }
}
