package io.github.flowablepubsub.store.transactions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.InboxTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether anybody commits the engine's commands. A connection with auto-commit off looks like one in a
 * transaction, even if no manager serves it. So the check writes a row, and looks for it in the next command. Thread
 * safe.
 */
@Internal
public final class CommitCheck {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);

    private static final String REFUSAL = "This node consumes no messages, because nothing that Flowable writes is"
            + " committed. The engine's pool has auto-commit off, and no transaction manager serves it. Switch"
            + " auto-commit on for that pool, and restart: see docs/databases.md#a-second-data-source";

    private final AbstractEngineConfiguration engine;
    private final InboxTransactions transactions;
    private boolean passed;
    private volatile boolean refused;

    public CommitCheck(AbstractEngineConfiguration engine, InboxTransactions transactions) {
        this.engine = engine;
        this.transactions = transactions;
    }

    /** Returns whether the engine's commands are committed, and logs the cause if not. Throws if the database fails. */
    public synchronized boolean passes() {
        if (!passed) {
            // Another node's retention may remove the first row.
            passed = !engine.isTransactionsExternallyManaged() || poolAutoCommits() || keepsARow() || keepsARow();
            if (!passed && !refused) {
                log.error(REFUSAL);
            }
            refused = !passed;
        }
        return passed;
    }

    /** Returns the cause and its fix if the check has failed. Never blocks. */
    public Optional<String> refusal() {
        return refused ? Optional.of(REFUSAL) : Optional.empty();
    }

    private boolean poolAutoCommits() {
        try (Connection connection = engine.getDataSource().getConnection()) {
            return connection.getAutoCommit();
        } catch (SQLException e) {
            throw new IllegalStateException("Can't ask the pool for its auto-commit mode", e);
        }
    }

    private boolean keepsARow() {
        Lane lane = new Lane(ChannelId.UNIQUE_STARTS, "probe " + UUID.randomUUID());
        transactions.call(session -> {
            session.inbox().createLanes(List.of(lane));
            return true;
        });
        return transactions.call(session -> session.cleanup().removeLanes(lane.channel(), List.of(lane.orderKey())))
                > 0;
    }
}
