package io.github.flowablepubsub.inbox;

import java.sql.Connection;
import java.util.List;

/**
 * Writes business data in the transaction that stores messages. What it writes to the engine's database commits with their rows,
 * before the ack. Register it as a Spring bean or with {@code PubSubSettings.setStoreHooks}.
 *
 * <p>It must be thread safe, and it delays the ack. After a rollback it sees the same messages again, perhaps in other batches: only
 * what it writes through the transaction happens once.
 */
@FunctionalInterface
public interface StoreHook {

    /** Does nothing. */
    StoreHook NONE = (messages, connection) -> {};

    /**
     * Called after the rows were inserted.
     *
     * @param messages new messages of one channel, in order and without duplicates; those with a {@link NewMessage#reason()} are parked or filtered
     * @param connection of the running transaction; do not commit, roll back or close it
     * @throws Exception rolls back. A database outage is retried; otherwise the batch is split, and the failing message is nacked
     */
    void storing(List<NewMessage> messages, Connection connection) throws Exception;
}
