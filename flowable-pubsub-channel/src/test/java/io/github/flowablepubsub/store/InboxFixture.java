package io.github.flowablepubsub.store;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture for calling the inbox's SQL statements directly, on a node without a relay or channels. Each test uses
 * its own channel key.
 */
public final class InboxFixture implements AutoCloseable {

    /** The default publish time. */
    public static final OffsetDateTime NOON = OffsetDateTime.parse("2026-06-01T12:00:00Z");

    public final Database database;
    public final Node node;
    public final InboxTransactions transactions;
    public final MessageStore store;
    public final InboxTable inbox;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger channels = new AtomicInteger();

    public InboxFixture(TestDatabase kind) {
        this(kind.createHostile());
    }

    InboxFixture(Database database) {
        this.database = database;
        var pool = database.pool();
        // A hostile pool reclaims overdue connections, which would release the lock that a test holds on purpose.
        pool.setPoolMaximumCheckoutTime(Integer.MAX_VALUE);
        this.node = Node.start(
                database,
                Node.settings("127.0.0.1:9").setRelayEnabled(false).setSweepInterval(Duration.ofHours(1)),
                configuration -> configuration.setDataSource(pool));
        // Keep the node from creating or deleting dead-letter jobs for the tests' rows in the background.
        node.pubsub.stop();
        var engine = (ProcessEngineConfigurationImpl) node.engine.getProcessEngineConfiguration();
        this.transactions = new InboxTransactions(
                engine.getCommandExecutor(), engine.getDataSource(), (session, row, parked) -> {});
        this.store =
                new MessageStore(transactions, channel -> List.of(), List.of(), MessageStore.PUBLISH_RETRY_TOLERANCE);
        this.inbox = new InboxTable(database);
    }

    public ChannelId newChannel() {
        return new ChannelId("channel" + channels.incrementAndGet(), "");
    }

    public static NewMessage message(ChannelId channel, String id, String orderKey) {
        return message(channel, id, orderKey, "event", NOON);
    }

    public static NewMessage message(
            ChannelId channel, String id, String orderKey, @Nullable String eventKey, OffsetDateTime published) {
        return message(channel, id, orderKey, eventKey, published, ("body of " + id).getBytes(StandardCharsets.UTF_8));
    }

    public static NewMessage message(
            ChannelId channel,
            String id,
            String orderKey,
            @Nullable String eventKey,
            OffsetDateTime published,
            byte[] body) {
        return new NewMessage(
                channel,
                "",
                id,
                eventKey,
                orderKey,
                orderKey,
                InboxContent.of(body, Map.of()),
                Keys.sha256(body),
                null,
                published,
                null,
                null,
                null);
    }

    /** Returns a copy of the message with the given deduplication key. */
    public static NewMessage keyed(NewMessage message, String key) {
        return new NewMessage(
                message.channel(),
                message.tenantId(),
                message.messageId(),
                message.eventKey(),
                message.correlationKey(),
                message.orderKey(),
                message.content(),
                message.bodyHash(),
                message.orderingKey(),
                message.publishedAt(),
                key,
                null,
                null);
    }

    /** Stores messages that have no deduplication keys. */
    public MessageStore.Deduplicated store(ChannelId channel, List<NewMessage> messages) {
        return store.store(channel, messages, keyPolicy(Duration.ZERO));
    }

    /**
     * Returns the deduplication policy of a channel that parks conflicting duplicates, and treats no message as a
     * broadcast.
     */
    static MessageStore.KeyPolicy keyPolicy(Duration window) {
        return new MessageStore.KeyPolicy(window, /* ignoreConflicts= */ false, message -> false);
    }

    /**
     * Applies the change if the inbox row is {@code OPEN} and has the given number of attempts. Returns the number of
     * updated rows.
     */
    public static int change(InboxSession session, long id, int attempts, RowChange change) {
        InboxMessage message = Objects.requireNonNull(session.operators().message(id));
        Seen seen = new Seen(id, MessageState.OPEN, attempts, message.nextAttempt());
        return session.inbox().change(seen, attempts + 1, change, null, 0);
    }

    public <T> T call(Function<InboxSession, T> work) {
        return transactions.call(work);
    }

    /** Runs the work in a transaction on another thread. */
    public <T> Future<T> callElsewhere(Function<InboxSession, T> work) {
        return threads.submit(() -> transactions.call(work));
    }

    public <T> Future<T> elsewhere(Callable<T> work) {
        return threads.submit(work);
    }

    /** Stores a message and returns its row's id. */
    public long stored(ChannelId channel, String id, String key, String event) {
        store(channel, List.of(message(channel, id, key, event, NOON)));
        return inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "' and MESSAGE_ID_ = '" + id + "'")
                .get(0)
                .id();
    }

    /** Stores a {@code WAITING} message that has no receiver, with its message id as order key. Returns the row id. */
    public long waiting(ChannelId channel, String id, String event, @Nullable OffsetDateTime expiresAt) {
        long row = stored(channel, id, id, event);
        OffsetDateTime nextAttempt = NOON.plusYears(10);
        RowChange change = RowChange.waiting(Reason.NO_MATCH, nextAttempt, expiresAt, ErrorText.of("no subscription"));
        if (call(session -> change(session, row, 0, change)) != 1) {
            throw new IllegalStateException("Row " + row + " is not as it was stored");
        }
        return row;
    }

    /** Returns the oldest open row of a lane, which must exist. */
    public InboxRow head(ChannelId channel, String orderKey) {
        return call(session -> {
            Lane lane = new Lane(channel, orderKey);
            session.inbox().lockLane(lane);
            return Objects.requireNonNull(session.inbox().oldestOpen(lane), "no open row in " + lane);
        });
    }

    public InboxTable.Row row(long id) {
        return inbox.rows("ID_ = " + id).get(0);
    }

    /** Returns a column's exact time as the database stores it, without conversion by the driver. */
    public Instant moment(String column, long id) {
        String micros = database.kind() == TestDatabase.MARIADB
                ? "cast(unix_timestamp(" + column + ") * 1000000 as signed)"
                : "cast(extract(epoch from " + column + ") * 1000000 as bigint)";
        String value = database.strings("select " + micros + " from FLW_PUBSUB_INBOX where ID_ = " + id)
                .get(0);
        return Instant.EPOCH.plus(Long.parseLong(value), ChronoUnit.MICROS);
    }

    /** Returns the latest time that the inbox can store in a timestamp column of this database. */
    public OffsetDateTime endOfTime() {
        return OffsetDateTime.parse(
                database.kind() == TestDatabase.MARIADB ? "2038-01-19T03:14:06Z" : "9999-12-31T00:00:00Z");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        node.close();
    }
}
