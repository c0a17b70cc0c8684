package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a long-running transaction does not slow down delivery (riverqueue/river#59). While a transaction is open,
 * PostgreSQL cannot vacuum newer dead tuples. A query for due rows that scanned its index from the start would read all
 * these tuples every time. The cost is counted in buffers.
 */
@Tag("flat-cost")
@Tag("extended")
class LongTransactionTest {

    private static final int FINISHED = 3_000;

    /** The allowed growth in cost. Deeper indexes add a few buffers; reading finished rows would add hundreds. */
    private static final int GROWTH = 100;

    private final Database database = TestDatabase.POSTGRES.create();
    private final CountedSource counted = new CountedSource(TestDatabase.POSTGRES, database.pool());
    private final InboxTable inbox = new InboxTable(database);
    private final PubSubServer server = PubSubServer.start();
    private final Node node = Node.start(
            database,
            Node.settings(server.endpoint()).setSweepInterval(Duration.ofMillis(100)),
            configuration -> configuration.setDataSource(counted.source()));

    @BeforeEach
    void deploy() {
        server.createTopic("replies");
        server.createSubscription("completed-sub", "replies");
        node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("completed-sub")));
        node.deployProcess(Models.PROCESS);
    }

    @AfterEach
    void stop() {
        node.close();
        server.close();
    }

    /**
     * Creates dead tuples by finishing many messages, first with different order keys and then with one order key.
     * PostgreSQL's table statistics are fresh, so each index on open or waiting rows looks small to the planner.
     */
    // Regression test for riverqueue/river#59
    @Test
    void deadTuplesBehindALongTransactionDoNotRaiseTheDeliveryCost() throws SQLException {
        deliver("warm");
        Costs before = deliver("before");
        try (Connection other = database.source().getConnection();
                Statement look = other.createStatement()) {
            other.setAutoCommit(false);
            other.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            look.executeQuery("select count(*) from FLW_PUBSUB_INBOX").close();
            finish("some", "'key' || g");
            Costs during = deliver("during");
            finish("many", "'busy'");
            Costs free = deliver("free");
            Costs busy = deliver("busy");
            System.out.printf(
                    "Long transaction, buffers: before %s, %d finished %s, as many of one key %s, of that key %s%n",
                    before, FINISHED, during, free, busy);

            for (Costs costs : List.of(during, free)) {
                assertThat(costs.message())
                        .as(costs.dearest().toString())
                        .isLessThanOrEqualTo(before.message() + GROWTH);
            }
            for (Costs costs : List.of(during, free, busy)) {
                assertThat(costs.look()).isLessThanOrEqualTo(before.look() + GROWTH);
                assertThat(costs.wholeLook())
                        .as("what lies there for those who begin at the beginning, once a minute")
                        .isGreaterThan(100);
            }
            // Each query for a lane's oldest open row reads that lane's dead tuples. The number of queries depends on
            // timing, so the limit applies to a single statement. Queries for other lanes read none of them.
            assertThat(busy.message()).isGreaterThan(FINISHED);
            assertThat(busy.dearest().cost()).as(busy.dearest().toString()).isLessThan(10 * FINISHED);
            other.rollback();
        }
    }

    /**
     * The costs of SQL statements, in PostgreSQL buffers.
     *
     * @param message the total cost of storing and delivering one message that arrives before its receiver
     * @param look the cost of a typical query for due rows
     * @param wholeLook the cost of the most expensive query for due rows
     * @param dearest the most expensive of the statements counted in {@code message}
     */
    private record Costs(long message, long look, long wholeLook, Counted dearest) {
        @Override
        public String toString() {
            return "message %d, look %d, whole %d".formatted(message, look, wholeLook);
        }
    }

    private Costs deliver(String order) {
        counted.begin(thread -> thread.startsWith("pubsub-") && !thread.equals("pubsub-watermarks"));
        String id = server.publish("replies", ByteString.copyFromUtf8(Models.completion(order, 1)), Map.of(), "");
        inbox.messageInState(id, "WAITING");
        node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", order));
        inbox.messageInState(id, "DONE");
        awaitWholePasses(2);
        List<Counted> all = counted.end();
        List<Long> looks = all.stream()
                .filter(statement -> statement.is("DUE_AT_"))
                .map(Counted::cost)
                .sorted()
                .toList();
        List<Counted> message = timersOnce(all.stream()
                .filter(statement -> !statement.thread().equals("pubsub-sweep") && statement.is("FLW_PUBSUB_"))
                .toList());
        return new Costs(
                CountedSource.total(message),
                looks.get(looks.size() / 2),
                looks.get(looks.size() - 1),
                message.stream().max(Comparator.comparingLong(Counted::cost)).orElseThrow());
    }

    /**
     * Keeps only the most expensive run of each periodic statement, because the number of runs depends on the machine's
     * speed. Keeps all other statements.
     */
    private static List<Counted> timersOnce(List<Counted> statements) {
        Set<String> seen = new HashSet<>();
        return statements.stream()
                .sorted(Comparator.comparingLong(Counted::cost).reversed())
                .filter(statement ->
                        !statement.thread().matches("pubsub-(scheduler|monitor-.*)") || seen.add(statement.sql()))
                .toList();
    }

    /**
     * Waits until the relay has run {@code count} full sweeps. The first sweeps scan for due rows from the start of the
     * index. Later sweeps start at a due time that earlier sweeps found. A full sweep begins by reading the database's
     * clock, which other threads read too.
     */
    private void awaitWholePasses(int count) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> counted.sofar().stream()
                                .filter(statement -> statement.thread().equals("pubsub-sweep"))
                                .filter(statement -> statement.is("pubsub.schema.version"))
                                .count()
                        >= count);
    }

    /**
     * Creates dead tuples: inserts {@code FINISHED} inbox rows, and updates them to waiting, held back, open and
     * finally done.
     */
    private void finish(String name, String orderKey) throws SQLException {
        try (Connection connection = database.source().getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_,"
                    + " CORRELATION_KEY_, ORDER_KEY_, STATE_, NEXT_ATTEMPT_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_,"
                    + " RECEIVED_AT_) select 'orderReplies', '" + name + "' || g, repeat('0', 64),"
                    + " 'orderCompleted', " + orderKey + ", " + orderKey + ", 'OPEN', clock_timestamp(),"
                    + " '{}', '{}', clock_timestamp(), clock_timestamp() from generate_series(1, " + FINISHED + ") g");
            for (String step : List.of(
                    "STATE_ = 'WAITING', REASON_ = 'NO_MATCH', NEXT_ATTEMPT_ = null",
                    "REASON_ = 'HELD_BACK'",
                    "STATE_ = 'OPEN', REASON_ = null, NEXT_ATTEMPT_ = clock_timestamp()",
                    "STATE_ = 'DONE', ATTEMPTS_ = 1, FINISHED_AT_ = clock_timestamp()")) {
                statement.execute("update FLW_PUBSUB_INBOX set " + step + " where MESSAGE_ID_ like '" + name + "%'");
            }
            statement.execute("analyze FLW_PUBSUB_INBOX");
            connection.commit();
        }
        counted.begin(thread -> thread.equals("pubsub-sweep"));
        // Three sweeps are needed, because the query for due rows starts at the due time that was found two sweeps
        // earlier.
        awaitWholePasses(3);
        counted.end();
    }
}
