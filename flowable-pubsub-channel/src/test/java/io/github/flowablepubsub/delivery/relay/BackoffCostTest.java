package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the database cost of a delivery does not grow during the outage of a service that the process calls. Many
 * order keys then have a failed message in backoff, with later messages held back behind it.
 */
@Tag("flat-cost")
@Tag("extended")
@Tag("slow")
class BackoffCostTest {

    private static final int GOOD = 10;
    private static final int MANY_KEYS = 600;
    private static final int SUCCESSORS = 3;

    /**
     * By how many blocks or rows the cost of a sweep may grow. Deeper indexes add a few per statement, whereas reading
     * the held-back messages would add hundreds.
     */
    private static final int GROWTH = 30;

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void deliveryCostDoesNotGrowWithTheNumberOfFailingKeys(TestDatabase kind) {
        Database database = kind.create();
        CountedSource counted = new CountedSource(kind, database.pool());
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        database,
                        Node.settings(server.endpoint())
                                .setSubscriberEnabled(false)
                                .setSweepInterval(Duration.ofMillis(100)),
                        configuration -> configuration.setDataSource(counted.source()))) {
            node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("unused")));
            node.deployProcess(Models.PROCESS);
            Outage outage = new Outage(database, node, counted);

            outage.fail("few", 10);
            List<Counted> few = outage.deliverGoodMessages("first");
            outage.fail("many", MANY_KEYS);
            List<Counted> many = outage.deliverGoodMessages("second");

            assertThat(visits(few)).isGreaterThanOrEqualTo(GOOD);
            // The bound is loose: each sweep queues the order keys of undelivered messages again, so the number of lock
            // attempts depends on the machine's speed.
            assertThat(visits(many)).isLessThan(MANY_KEYS / 4);
            assertThat(cheapestSweep(many)).isLessThanOrEqualTo(cheapestSweep(few) + GROWTH);
        }
    }

    private static long visits(List<Counted> statements) {
        return statements.stream()
                .filter(statement -> statement.is("FLW_PUBSUB_LANE", "skip locked"))
                .count();
    }

    private static long cheapestSweep(List<Counted> statements) {
        return sweeps(statements).stream().mapToLong(Counted::cost).min().orElseThrow();
    }

    private static List<Counted> sweeps(List<Counted> statements) {
        return statements.stream().filter(statement -> statement.is("DUE_AT_")).toList();
    }

    /**
     * Simulates the outage by inserting inbox rows with SQL. As with rows that another node stores, the relay is not
     * notified, and finds them only in its sweep.
     */
    private record Outage(Database database, Node node, CountedSource counted) {

        void fail(String name, int keys) {
            List<String> orders = orders(name, keys);
            database.update("insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, ORDER_KEY_) values "
                    + orders.stream()
                            .map(order -> "('orderReplies', '" + order + "')")
                            .collect(Collectors.joining(", ")));
            store(orders, 0, "timestamp '2037-01-01 00:00:00'");
            for (int position = 1; position <= SUCCESSORS; position++) {
                store(orders, position, "CURRENT_TIMESTAMP");
            }
            await("no successor to be due work")
                    .atMost(Duration.ofSeconds(60))
                    .until(() ->
                            database.count("FLW_PUBSUB_INBOX", "STATE_ = 'OPEN' and NEXT_ATTEMPT_ <= CURRENT_TIMESTAMP")
                                    == 0);
        }

        /**
         * Stores messages whose delivery succeeds. Returns the SQL statements that the relay runs to deliver them, and
         * the statements of one more full sweep.
         */
        List<Counted> deliverGoodMessages(String name) {
            List<String> orders = orders(name, GOOD);
            for (String order : orders) {
                node.engine
                        .getRuntimeService()
                        .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", order));
                database.update("insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, ORDER_KEY_) values ('orderReplies', '"
                        + order + "')");
            }
            counted.begin(thread -> thread.startsWith("pubsub-relay-") || thread.startsWith("pubsub-sweep"));
            store(orders, 0, "CURRENT_TIMESTAMP");
            orders.forEach(order -> new InboxTable(database).messageInState(order + "/0", "DONE"));
            int sweeps = sweeps(counted.sofar()).size();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> sweeps(counted.sofar()).size() > sweeps + Relay.SWEEPS_PER_FULL_SWEEP);
            return counted.end();
        }

        private static List<String> orders(String name, int count) {
            return IntStream.range(0, count).mapToObj(i -> name + i).toList();
        }

        private void store(List<String> orders, int position, String nextAttempt) {
            String row =
                    """
                    ('orderReplies', '%1$s/%2$d', 'h', 'orderCompleted', '%1$s', '%1$s', 'OPEN', %3$s,
                     '{"auftragId": "%1$s"}', '{}', timestamp '2026-01-01 00:00:0%2$d', CURRENT_TIMESTAMP)
                    """;
            database.update("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_,"
                    + " CORRELATION_KEY_, ORDER_KEY_, STATE_, NEXT_ATTEMPT_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_,"
                    + " RECEIVED_AT_) values "
                    + orders.stream()
                            .map(order -> row.formatted(order, position, nextAttempt))
                            .collect(Collectors.joining(", ")));
        }
    }
}
