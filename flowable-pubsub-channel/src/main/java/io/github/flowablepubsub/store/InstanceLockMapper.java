package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.ibatis.annotations.Param;

/**
 * Locks process and case instances until the transaction ends. The locks are rows of {@code FLW_PUBSUB_LANE}, which no
 * transaction of the application touches. Callers sort the ids, so that two of them can't deadlock.
 */
@Internal
public interface InstanceLockMapper {

    /** The pseudo-channel that owns the lock rows. */
    ChannelId CHANNEL = new ChannelId("#instance", "");

    /** How long {@link #lock} waits for another transaction. */
    Duration PATIENCE = Duration.ofSeconds(5);

    /**
     * Locks the instances, or fails if one stays locked elsewhere.
     *
     * @return the number of the instances if none of them had a lock row; otherwise another number
     */
    int lock(@Param("many") List<String> instances);

    /** Does the same as {@link #lock}, but fails as soon as the database allows if one is locked elsewhere. */
    int tryLock(@Param("many") List<String> instances);

    /** Returns whether one of these statements has failed because another transaction has a lock. */
    static boolean isLockedElsewhere(Throwable failure) {
        // A deadlock; PostgreSQL's lock and statement timeouts; H2's concurrent update and insert.
        Set<String> states = Set.of("40001", "40P01", "55P03", "57014", "90131", "23505");
        // NOWAIT on MariaDB, and on MySQL.
        Set<Integer> codes = Set.of(1205, 3572);
        return Causes.chain(failure).stream()
                .anyMatch(cause -> cause instanceof SQLTimeoutException
                        || (cause instanceof SQLException sql
                                && (states.contains(String.valueOf(sql.getSQLState()))
                                        || codes.contains(sql.getErrorCode()))));
    }
}
