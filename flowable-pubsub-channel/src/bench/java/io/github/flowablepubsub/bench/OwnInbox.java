package io.github.flowablepubsub.bench;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.common.util.concurrent.Futures;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * The inbox that a team would write instead of using the plugin. A subscriber inserts each message before its ack.
 * Workers claim the oldest open row of each order, and deliver it in the same transaction.
 */
final class OwnInbox implements AutoCloseable {

    /** The number of workers with which the plugin's relay starts. */
    static final int WORKERS = 4;

    private static final String[] SCHEMA = {
        """
        create table own_inbox (
          id bigserial primary key, message_id text not null unique, order_id text not null, body text not null,
          done_at timestamptz)
        """,
        "create index own_inbox_queue on own_inbox (id) where done_at is null",
        "create index own_inbox_order on own_inbox (order_id, id) where done_at is null"
    };

    private static final String INSERT =
            "insert into own_inbox (message_id, order_id, body) values (?, ?, ?) on conflict (message_id) do nothing";

    /**
     * Claims and finishes rows in one statement. Until the commit, other workers see them as open and locked.
     *
     * <p>The statistics of a queue say that it is empty, so PostgreSQL may read and sort the whole backlog for each
     * claim. The function's settings and {@code offset 0} make it walk the index, and stop at the limit.
     */
    private static final String CLAIM_FUNCTION =
            """
            create function claim() returns setof text language plpgsql
            set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off
            as $$ begin return query
              update own_inbox set done_at = now() where id = any(array(
                select m.id from own_inbox m
                where m.done_at is null and not exists (
                  select from own_inbox older
                  where older.order_id = m.order_id and older.done_at is null and older.id < m.id offset 0)
                order by m.id limit %d for update skip locked))
              returning body;
            end $$
            """;

    /** An engine without the plugin, and the code that delivers a message's body to it. */
    private record Application(Node node, Consumer<String> receiver) {}

    final Scenario scenario;
    final Node node;

    private final DataSource pool;
    private final Consumer<String> receiver;
    private final Client client;
    private final List<Future<?>> workers = new ArrayList<>();

    /** Wakes an idle worker after an insert, so that no message waits for a poll. */
    private final BlockingQueue<Boolean> arrivals;

    private final LongAdder messages = new LongAdder();
    private final LongAdder transactions = new LongAdder();
    private volatile boolean closed;

    /** Starts an inbox whose workers call {@link OrderLookup}. */
    static OwnInbox withLookupCode(Postgres server, int maxPerTransaction) throws SQLException {
        return new OwnInbox(server, maxPerTransaction, pool -> {
            Node node = Node.start(pool, PubSubEngineConfigurator.disabled());
            OrderLookup.deployProcess(node);
            return new Application(node, body -> OrderLookup.receive(node.engine.getRuntimeService(), body));
        });
    }

    /** Starts an inbox whose workers call the event registry's {@code eventReceived}, for one message per transaction. */
    static OwnInbox withEventRegistry(Postgres server) throws SQLException {
        return new OwnInbox(server, 1, pool -> {
            Stock stock = new Stock(pool);
            return new Application(stock.node, stock::received);
        });
    }

    /** Starts the application, the subscriber and the workers, on a new database. */
    private OwnInbox(Postgres server, int maxPerTransaction, Function<DataSource, Application> start)
            throws SQLException {
        scenario = new Scenario(server);
        scenario.db.sql(SCHEMA);
        scenario.db.sql(CLAIM_FUNCTION.formatted(maxPerTransaction));
        pool = scenario.counting.wrap(scenario.db.pool(EndToEndBench.POOL));
        Application application = start.apply(pool);
        node = application.node();
        receiver = application.receiver();
        scenario.addStep(node);
        arrivals = new ArrayBlockingQueue<>(WORKERS);
        client = Client.start(scenario.pubsub.endpoint(), Models.CHANNEL + "-sub", this::storeThenAck);
        ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
        for (int i = 0; i < WORKERS; i++) {
            workers.add(threads.submit(this::work));
        }
        threads.shutdown();
    }

    private void storeThenAck(PubsubMessage message, AckReplyConsumer reply) {
        String body = message.getData().toStringUtf8();
        try (Connection connection = pool.getConnection();
                PreparedStatement insert = connection.prepareStatement(INSERT)) {
            insert.setString(1, message.getMessageId());
            insert.setString(2, OrderLookup.orderOf(body));
            insert.setString(3, body);
            insert.executeUpdate();
        } catch (SQLException e) {
            throw new IllegalStateException("Can't store a message", e); // the client logs this, and nacks
        }
        reply.ack();
        arrivals.offer(true);
    }

    private void work() {
        try {
            while (!closed) {
                List<String> orders = node.engine.getManagementService().executeCommand(command -> claimAndDeliver());
                if (orders.isEmpty()) {
                    arrivals.poll(1, TimeUnit.SECONDS);
                } else {
                    transactions.increment();
                    messages.add(orders.size());
                    orders.forEach(scenario::delivered);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> claimAndDeliver() {
        Connection connection =
                CommandContextUtil.getDbSqlSession().getSqlSession().getConnection();
        List<String> orders = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement("select claim() as body");
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                String body = rows.getString("body");
                receiver.accept(body);
                orders.add(OrderLookup.orderOf(body));
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Can't claim messages", e);
        }
        return orders;
    }

    /** Returns the mean number of messages in the transactions that have delivered any. */
    double messagesPerTransaction() {
        return messages.doubleValue() / transactions.doubleValue();
    }

    /** Stops the inbox. Throws if a delivery has failed, because the inbox has then run with fewer workers. */
    @Override
    public void close() throws IOException {
        closed = true;
        try (scenario;
                node;
                client) {
            workers.forEach(Futures::getUnchecked);
        }
    }
}
