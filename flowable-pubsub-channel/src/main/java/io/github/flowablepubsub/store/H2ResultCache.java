package io.github.flowablepubsub.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * H2's cache of query results. A commit releases its row locks before it invalidates that cache. A query that is
 * repeated under a lock can therefore miss what the lock's previous holder committed, and a unique start runs twice.
 */
final class H2ResultCache {

    private static final Logger log = LoggerFactory.getLogger(H2ResultCache.class);

    private H2ResultCache() {}

    /** Switches the cache off for all connections, until the database is closed. Warns if H2 refuses that. */
    static void switchOff(Connection h2) {
        try (Statement statement = h2.createStatement()) {
            statement.execute("set optimize_reuse_results 0");
        } catch (SQLException e) {
            log.warn(
                    "Can't switch off H2's result cache, with which a unique start can create two instances. Connect as"
                            + " an administrator of the database, or let one run SET OPTIMIZE_REUSE_RESULTS 0. Cause: {}",
                    e.getMessage());
        }
    }
}
