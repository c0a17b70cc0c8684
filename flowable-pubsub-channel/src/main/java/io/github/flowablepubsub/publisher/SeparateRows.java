package io.github.flowablepubsub.publisher;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OutboxMapper.NewRow;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.flowable.common.engine.api.FlowableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a send that has no transaction, but can't be published now. Another thread writes the row, because the caller
 * may still hold a connection, and waiting for a second one would deadlock a full pool. Thread safe.
 */
final class SeparateRows {

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    /** After this time the caller goes on, because the writer may need its connection. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final InboxTransactions transactions;
    private final HeldRows held;
    private final OutboxRelay relay;
    private final ExecutorService writer = Threads.onDemand("pubsub-outbox-writer", 1);

    SeparateRows(InboxTransactions transactions, HeldRows held, OutboxRelay relay) {
        this.transactions = transactions;
        this.held = held;
        this.relay = relay;
    }

    /** Returns whether the pool rolls back what an after-commit callback writes, instead of committing it. */
    boolean areNeededAfterCommit() {
        return !transactions.poolAutoCommits();
    }

    /** Has the row written and published. A failure is logged, and thrown if the caller still waits. */
    void store(NewRow row, PubsubMessage message) {
        Future<?> written = writer.submit(() -> write(row, message));
        try {
            Uninterruptibles.getUninterruptibly(written, WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            log.debug("An event of channel {} is stored in the background", row.channel());
        } catch (ExecutionException e) {
            throw new FlowableException(
                    PublishErrors.prefix(row.channel().key()) + ": the event can't be stored", e.getCause());
        }
    }

    private void write(NewRow row, PubsubMessage message) {
        try {
            long id = transactions.call(session -> held.insert(session.outbox(), row, message));
            relay.offer(List.of(id));
        } catch (RuntimeException e) {
            log.error(
                    "Event {} of channel {} is neither published nor stored; send it again: {}",
                    row.event(),
                    row.channel(),
                    DatabaseFailures.summary(e));
            throw e;
        }
    }
}
