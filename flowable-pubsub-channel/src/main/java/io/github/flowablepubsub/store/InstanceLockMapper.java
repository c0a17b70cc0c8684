package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Set;
import org.apache.ibatis.annotations.Param;

/**
 * Locks process and case instances until the transaction ends. The locks are rows of {@code FLW_PUBSUB_LANE}, which no
 * transaction of the application touches. Callers sort the instance ids, so that two callers can't deadlock.
 */
@Internal
public interface InstanceLockMapper {

    /** The pseudo-channel under which the rows that lock process instances are stored. */
    ChannelId CHANNEL = new ChannelId("#instance", "");

    /** How long a delivery waits for the lock of an instance. */
    enum LockTimeout {
        NONE(0),
        SHORT(5),
        /** Stays below the default lock wait timeout of MySQL and MariaDB, which is 50 seconds. */
        LONG(45);

        private final int seconds;

        LockTimeout(int seconds) {
            this.seconds = seconds;
        }

        public Duration duration() {
            return Duration.ofSeconds(seconds);
        }
    }

    /**
     * Locks an instance, or fails as soon as the database allows if it is locked. Each {@link LockTimeout} needs its
     * own statement, because MyBatis can't vary a statement's timeout.
     */
    int tryLock(@Param("instance") String instance);

    int lockAfterShortWait(@Param("instance") String instance);

    int lockAfterLongWait(@Param("instance") String instance);

    void setSavepoint();

    void rollBackToSavepoint();

    void releaseSavepoint();

    /** Returns whether a lock statement of this mapper has failed because another transaction has a lock. */
    static boolean isLockedElsewhere(Throwable failure) {
        // The SQLStates of a deadlock, PostgreSQL's lock and statement timeouts, and H2's concurrent update and insert.
        Set<String> states = Set.of("40001", "40P01", "55P03", "57014", "90131", "23505");
        // The error codes of a failed NOWAIT lock on MariaDB and on MySQL.
        Set<Integer> codes = Set.of(1205, 3572);
        return Causes.chain(failure).stream()
                .anyMatch(cause -> cause instanceof SQLTimeoutException
                        || (cause instanceof SQLException sql
                                && (states.contains(String.valueOf(sql.getSQLState()))
                                        || codes.contains(sql.getErrorCode()))));
    }
}
