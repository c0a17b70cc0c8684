package io.github.flowablepubsub.inbox;

import java.sql.Connection;
import java.util.List;

/**
 * Sees each finished message once, in the transaction that clears its body or removes its row, whichever comes first. Register it
 * on every node that runs the retention, as a Spring bean or with {@code PubSubSettings.setArchiveHooks}.
 */
@FunctionalInterface
public interface ArchiveHook {

    /** Does nothing. */
    ArchiveHook NONE = (messages, connection) -> {};

    /**
     * Called before the rows are changed.
     *
     * @param messages at most 500, of one channel; their bodies can be read only during this call
     * @param connection of the running transaction; do not commit, roll back or close it
     * @throws Exception rolls back. The batch is split, and a failing message keeps its body and is retried with exponential backoff
     */
    void archive(List<FinishedMessage> messages, Connection connection) throws Exception;
}
