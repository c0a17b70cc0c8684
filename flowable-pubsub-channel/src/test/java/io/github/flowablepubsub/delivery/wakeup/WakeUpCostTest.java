package io.github.flowablepubsub.delivery.wakeup;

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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that waking a waiting message costs the same however many other messages wait (guarantee "flat cost").
 * Measures all SQL statements from the receiver's commit to the delivery, first with a few other waiting messages and
 * then with {@value #FULL} times as many. The sweep is off.
 */
@Tag("flat-cost")
@Tag("extended")
@Tag("slow")
class WakeUpCostTest {

    private static final int FEW = 16;
    private static final int DOUBLINGS = 8;
    private static final int FULL = 1 << DOUBLINGS;

    /**
     * The allowed growth in cost. Deeper indexes add a few blocks or rows per statement; a needless scan adds
     * thousands.
     */
    private static final int GROWTH = 20;

    private static final String COPIED = "CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, BODY_HASH_, EVENT_KEY_, STATE_,"
            + " REASON_, ATTEMPTS_, NEXT_ATTEMPT_, EXPIRES_AT_, LAST_ERROR_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_,"
            + " RECEIVED_AT_";

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void deliveringAnEarlyMessageCostsTheSameHoweverManyOthersWait(TestDatabase kind) {
        Database database = kind.create();
        CountedSource counted = new CountedSource(kind, database.pool());
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        database,
                        Node.settings(server.endpoint()).setSweepInterval(Duration.ofHours(1)),
                        configuration -> configuration.setDataSource(counted.source()))) {
            server.createTopic("replies");
            server.createSubscription("completed-sub", "replies");
            node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("completed-sub")));
            node.deployProcess(Models.PROCESS);
            Waiting waiting = new Waiting(database, server, node, counted);
            for (int i = 0; i < FEW; i++) {
                waiting.publish("other" + i);
            }
            waiting.wakeUp("warm");
            Map<String, Long> few = waiting.wakeUp("few");
            waiting.multiply();
            Map<String, Long> full = waiting.wakeUp("full");
            System.out.printf(
                    "Wake-up on %s: %d with few others, %d with %d times as many%n", kind, sum(few), sum(full), FULL);
            for (String step : List.of("FLW_PUBSUB_MATCH_KEY k left join", "FLW_PUBSUB_LANE", "ATTEMPTS_ = ?")) {
                assertThat(few.keySet()).anyMatch(sql -> sql.contains(step));
                assertThat(full.keySet()).anyMatch(sql -> sql.contains(step));
            }
            full.forEach((sql, cost) -> {
                if (isOurs(sql)) {
                    assertThat(cost).as(sql).isLessThanOrEqualTo(few.getOrDefault(sql, 0L) + GROWTH);
                }
            });
            assertThat(sum(full)).isLessThanOrEqualTo(2 * sum(few));
        }
    }

    /** Applications start thousands of instances, and each instance that waits creates an event subscription. */
    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void manyNewEventSubscriptionsShareOneQueryForWaitingMessages(TestDatabase kind) {
        Database database = kind.create();
        CountedSource counted = new CountedSource(kind, database.pool());
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        database,
                        Node.settings(server.endpoint()).setSweepInterval(Duration.ofHours(1)),
                        configuration -> configuration.setDataSource(counted.source()))) {
            server.createTopic("replies");
            server.createSubscription("completed-sub", "replies");
            node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("completed-sub")));
            node.deployProcess(Models.PROCESS);
            Waiting waiting = new Waiting(database, server, node, counted);
            waiting.publish("last");
            counted.begin(thread -> thread.startsWith("pubsub-wake-up"));
            RuntimeService runtime = node.engine.getRuntimeService();
            node.engine.getManagementService().executeCommand(context -> {
                for (int i = 0; i < 100; i++) {
                    runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "many" + i));
                }
                return runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "last"));
            });
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> database.count("FLW_PUBSUB_INBOX", Waiting.done("last")) == 1);
            assertThat(counted.end()).hasSizeLessThan(30);
        }
    }

    /**
     * Returns false for Flowable's own writes. They are not measured, because their cost varies with the free space in
     * the tables' pages.
     */
    private static boolean isOurs(String sql) {
        return Stream.of("insert into ACT_", "update ACT_", "delete from ACT_").noneMatch(sql::startsWith);
    }

    private static long sum(Map<String, Long> costs) {
        return costs.entrySet().stream()
                .filter(cost -> isOurs(cost.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** A fixture that creates waiting messages on one node, and measures the cost of waking one. */
    private record Waiting(Database database, PubSubServer server, Node node, CountedSource counted) {

        void publish(String order) {
            String id = server.publish("replies", ByteString.copyFromUtf8(Models.completion(order, 1)), Map.of(), "");
            new InboxTable(database).messageInState(id, "WAITING");
        }

        /**
         * Publishes a message, then starts its receiver. Returns the cost of each SQL statement that wakes and delivers
         * the message.
         */
        Map<String, Long> wakeUp(String order) {
            publish(order);
            counted.begin(thread -> thread.startsWith("pubsub-wake-up") || thread.startsWith("pubsub-relay-"));
            node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", order));
            await().atMost(Duration.ofSeconds(60)).until(() -> database.count("FLW_PUBSUB_INBOX", done(order)) == 1);
            // Waits until no more statements run, because the relay still checks the lane for further messages.
            await().during(Duration.ofMillis(300))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> counted.sofar().size(), new Unchanged()::is);
            return counted.end().stream().collect(Collectors.toMap(Counted::sql, Counted::cost, Long::sum));
        }

        private static String done(String order) {
            return "STATE_ = 'DONE' and ORDER_KEY_ = '" + order + "'";
        }

        /** Makes many copies of each waiting inbox row, and adds their rows in the lane and match-key tables. */
        void multiply() {
            for (int i = 0; i < DOUBLINGS; i++) {
                database.update("insert into FLW_PUBSUB_INBOX (MESSAGE_ID_, ORDER_KEY_, CORRELATION_KEY_, " + COPIED
                        + ") select concat(MESSAGE_ID_, '." + i + "'), concat(ORDER_KEY_, '." + i
                        + "'), concat(CORRELATION_KEY_, '." + i + "'), " + COPIED
                        + " from FLW_PUBSUB_INBOX where STATE_ = 'WAITING'");
            }
            for (String configuration : List.of("'*'", "concat('c', ID_)")) {
                database.update("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_) select ID_,"
                        + " EVENT_KEY_, " + configuration
                        + " from FLW_PUBSUB_INBOX where STATE_ = 'WAITING' and MESSAGE_ID_ like '%.%'");
            }
            database.update(
                    "insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) select"
                            + " CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ like '%.%'");
            assertThat(database.rows("WAITING")).isEqualTo((long) FEW * FULL);
            analyze();
        }

        /** Updates the query planner's table statistics, as the database eventually does on its own. */
        private void analyze() {
            if (database.kind() == TestDatabase.MARIADB) {
                database.strings("analyze table FLW_PUBSUB_INBOX, FLW_PUBSUB_LANE, FLW_PUBSUB_MATCH_KEY");
            } else {
                database.update("analyze");
            }
        }
    }

    /** Checks whether a number is unchanged since the previous call. */
    private static final class Unchanged {
        private int last = -1;

        boolean is(int number) {
            boolean unchanged = number == last;
            last = number;
            return unchanged;
        }
    }
}
