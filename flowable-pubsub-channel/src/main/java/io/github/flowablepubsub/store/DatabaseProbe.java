package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.support.Threads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;

/**
 * Checks that the database accepts writes; a read would also succeed on a replica. All callers of a node share one
 * running probe, so an outage costs one thread and one connection however many consumers there are. Thread safe.
 */
@Internal
public final class DatabaseProbe {

    /**
     * How long the result of a failed probe is reused. A refused connection fails at once, so each caller would
     * otherwise start a new probe.
     */
    private static final Duration FAILURE_CACHE_TIME = Duration.ofSeconds(1);

    /**
     * A probe that hangs on a dead connection is given up after this time, so that the next probe can use another
     * connection.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * The size from which a broken connection may mean that the statement was too large. The smallest packet limit in
     * practice is 1 MB, and drivers may double each byte.
     */
    private static final int LARGE_STATEMENT_BYTES = 512 * 1024;

    /** Matches the URL of an in-memory H2 database, whether embedded or in a server. */
    private static final Pattern IN_MEMORY =
            Pattern.compile("jdbc:h2:((tcp|ssl)://[^/]+/)?(mem|(nioM|m)em(FS|LZF)):.*", Pattern.DOTALL);

    private final InboxTransactions transactions;
    private final ThreadFactory threads = Threads.named("pubsub-probe");

    private CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);
    private volatile long failureCachedUntil = System.nanoTime();
    private volatile boolean inMemory;

    public DatabaseProbe(InboxTransactions transactions) {
        this.transactions = transactions;
    }

    /**
     * Returns true if a failure concerns the whole node, and false if it concerns only the message being processed. The
     * failure of the plugin's own statement concerns the node, unless the message's data may have caused it. A
     * sequence that is behind its table always concerns the node. Any other failure concerns the node only if a test
     * write (the probe) fails too. Call it outside a transaction.
     *
     * @param inApplication whether the failure came from the application's code, or from flushing its changes
     * @param bytes the size of the messages that the transaction was to insert
     */
    public boolean isOutage(Throwable failure, boolean inApplication, long bytes) {
        if (SequenceClash.in(failure).isPresent()) {
            return true; // the probe would succeed, because it uses no sequence
        }
        boolean mayBeMessageSpecific = inApplication
                || !DatabaseFailures.isDatabasesFault(failure)
                || DatabaseFailures.isSessionTimeout(failure) // a slow bean may cause the timeout
                || (bytes >= LARGE_STATEMENT_BYTES && DatabaseFailures.breaksConnection(failure));
        return !mayBeMessageSpecific || !succeeds();
    }

    /**
     * Starts a test write, or joins the one in progress. The returned future fails if the write fails. Never blocks.
     */
    public synchronized CompletableFuture<?> start() {
        boolean justFailed = latest.isCompletedExceptionally() && failureCachedUntil - System.nanoTime() > 0;
        if (latest.isDone() && !justFailed) {
            latest = CompletableFuture.supplyAsync(
                            this::write, task -> threads.newThread(task).start())
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
        return latest;
    }

    /** Waits for a probe, and returns whether it succeeded. Returns false at once if the thread is interrupted. */
    public boolean succeeds() {
        try {
            start().get();
            return true;
        } catch (ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns whether the database loses its data when it stops. Only known once a probe has succeeded. */
    public boolean isInMemory() {
        return inMemory;
    }

    private boolean write() {
        Lane lane = new Lane(ChannelId.UNIQUE_STARTS, "probe " + UUID.randomUUID());
        try {
            return transactions.call(session -> {
                session.inbox().createLanes(List.of(lane));
                session.cleanup().removeLanes(lane.channel(), List.of(lane.orderKey()));
                inMemory = hasInMemoryUrl(Context.getCommandContext().getSession(DbSqlSession.class));
                return true;
            });
        } catch (RuntimeException e) {
            failureCachedUntil = System.nanoTime() + FAILURE_CACHE_TIME.toNanos();
            throw e;
        }
    }

    private static boolean hasInMemoryUrl(DbSqlSession session) {
        try {
            String url = session.getSqlSession().getConnection().getMetaData().getURL();
            return url != null && IN_MEMORY.matcher(url).matches();
        } catch (SQLException e) {
            throw new IllegalStateException("Can't ask the database for its URL", e);
        }
    }
}
