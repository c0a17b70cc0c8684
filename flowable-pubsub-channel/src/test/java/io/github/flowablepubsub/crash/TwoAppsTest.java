package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests two applications with separate databases that communicate through Pub/Sub: a customer sends orders, and a
 * supplier replies. Every few seconds, the test kills one application or cuts the connections to Pub/Sub. Each
 * application must still process every order exactly once.
 */
@Tag("alone") // needs the whole machine; see the POM
@Tag("extended")
@Tag("slow")
class TwoAppsTest {

    private static final int ORDERS = Integer.getInteger("apps.orders", 300);
    private static final long SEED = Long.getLong("apps.seed", System.nanoTime());
    private static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("apps.limit.seconds", 300));

    /** The number of orders that are started between two injected failures. */
    private static final int ORDERS_AT_ONCE = 100;

    private static final CrashNode.Role APP = CrashNode.Role.FULL.sweeping(Duration.ofSeconds(1));

    private static final String EVENT =
            """
            {"key": "%s", "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true},
                                      {"name": "number", "type": "integer"}]}
            """;

    private static final String OUTBOUND =
            """
            {"key": "%s", "channelType": "outbound", "type": "pubsub", "topic": "%1$s"}
            """;

    private static final String INBOUND =
            """
            {"key": "%s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
             "channelEventKeyDetection": {"fixedValue": "%1$s"},
             "policy": {"deduplication": {"key": "attribute:flowable-event-id"}}}
            """;

    private static final String SEND =
            """
            <serviceTask id="send" flowable:type="send-event"><extensionElements>
              <flowable:eventType>%s</flowable:eventType>
              <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
              <flowable:eventInParameter source="0" target="number"/>
              <flowable:channelKey>%1$s</flowable:channelKey>
            </extensionElements></serviceTask>
            """;

    private static final String BOOK =
            """
            <serviceTask id="book" flowable:class="io.github.flowablepubsub.crash.Effect"/>
            """;

    private static final String CUSTOMER = process(
            "<startEvent id=\"start\"/>",
            SEND.formatted("order"),
            """
            <intermediateCatchEvent id="wait"><extensionElements>
              <flowable:eventType>reply</flowable:eventType>
              <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
              <flowable:eventOutParameter source="number" target="number"/>
            </extensionElements></intermediateCatchEvent>
            """,
            BOOK);

    private static final String SUPPLIER = process(
            """
            <startEvent id="start"><extensionElements>
              <flowable:eventType>order</flowable:eventType>
              <flowable:eventOutParameter source="auftragId" target="auftragId"/>
              <flowable:eventOutParameter source="number" target="number"/>
            </extensionElements></startEvent>
            """,
            BOOK,
            SEND.formatted("reply"),
            "<endEvent id=\"end\"/>");

    private static String process(String... steps) {
        StringBuilder bpmn = new StringBuilder(
                """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test"><process id="order">
                """);
        String last = null;
        for (String step : steps) {
            String id = step.split("id=\"", -1)[1].split("\"", -1)[0];
            bpmn.append(step);
            if (last != null) {
                bpmn.append("<sequenceFlow sourceRef=\"%s\" targetRef=\"%s\"/>".formatted(last, id));
            }
            last = id;
        }
        return bpmn.append("</process></definitions>").toString();
    }

    /** An application that runs in a child JVM and has its own database. */
    private static final class App implements AutoCloseable {

        private final String name;
        private final String endpoint;
        private final Database database = TestDatabase.POSTGRES.create();
        private final CrashNode starter;
        private ChildNode node;

        App(String name, String endpoint, String sends, String receives, String process) {
            this.name = name;
            this.endpoint = endpoint;
            database.update(LedgerMapper.table(database.kind()));
            this.starter = CrashNode.start(
                    name + "Starter", endpoint, database, database.pool(), CrashNode.Role.STARTER.withoutJobs());
            starter.engine
                    .getRepositoryService()
                    .createDeployment()
                    .addString("sent.event", EVENT.formatted(sends))
                    .addString("received.event", EVENT.formatted(receives))
                    .addString("sent.channel", OUTBOUND.formatted(sends))
                    .addString("received.channel", INBOUND.formatted(receives))
                    .addString("order.bpmn20.xml", process)
                    .deploy();
            this.node = start();
        }

        private ChildNode start() {
            return ChildNode.start(name, endpoint, database, ChildMain.Hang.NEVER, APP);
        }

        void killAndStart() {
            node.kill();
            node = start();
            node.awaitSignals("started", 1);
        }

        /**
         * Returns the counts of undelivered messages, running executions and jobs as text, or an empty string if none
         * remain.
         */
        String unfinished() {
            List<String> rows = new ArrayList<>(
                    database.strings("select concat(STATE_, ' ', REASON_, ' ', count(*)) from FLW_PUBSUB_INBOX"
                            + " where STATE_ <> 'DONE' group by STATE_, REASON_"));
            for (String table :
                    List.of("ACT_RU_EXECUTION", "ACT_RU_JOB", "ACT_RU_TIMER_JOB", "ACT_RU_DEADLETTER_JOB")) {
                long count = database.count(table, "1 = 1");
                if (count > 0) {
                    rows.add(table + " " + count);
                }
            }
            return String.join(", ", rows);
        }

        long duplicates() {
            return Long.parseLong(database.strings("select coalesce(sum(DUPLICATES_), 0) from FLW_PUBSUB_INBOX")
                    .get(0));
        }

        @Override
        public void close() {
            node.close();
            starter.close();
        }
    }

    @Tag("one-transaction")
    @Test
    void bothAppsProcessEachOrderOnceDespiteCrashes() throws IOException {
        System.out.println("Two apps: " + ORDERS + " orders, -Dapps.seed=" + SEED);
        Random random = new Random(SEED);
        try (PubSubServer server = PubSubServer.start();
                TcpProxy network = new TcpProxy(server.port())) {
            List<String> subscriptions = List.of("order-sub", "reply-sub");
            for (String topic : List.of("order", "reply")) {
                server.createTopic(topic);
                server.createSubscription(topic + "-sub", topic);
            }
            try (App customer = new App("customer", network.endpoint(), "order", "reply", CUSTOMER);
                    App supplier = new App("supplier", network.endpoint(), "reply", "order", SUPPLIER)) {
                List<App> apps = List.of(customer, supplier);
                apps.forEach(app -> app.node.awaitSignals("started", 1));
                List<Runnable> failures = List.of(customer::killAndStart, supplier::killAndStart, network::cut);
                int[] times = new int[failures.size()];
                long begin = System.nanoTime();
                for (int order = 0; order < ORDERS; order++) {
                    customer.starter.startOrder("A" + order, 0);
                    if (order % ORDERS_AT_ONCE == ORDERS_AT_ONCE - 1) {
                        pause(random.nextInt(2000));
                        // Inject each kind of failure in turn at first, so that every kind occurs.
                        int failure = order / ORDERS_AT_ONCE < times.length
                                ? order / ORDERS_AT_ONCE
                                : random.nextInt(times.length);
                        failures.get(failure).run();
                        times[failure]++;
                        // Redeliver unacked messages now. Real Pub/Sub would do so later, when their ack deadlines
                        // expire.
                        subscriptions.forEach(server::expireLeases);
                    }
                }
                await("all orders to be answered")
                        .pollInterval(Duration.ofSeconds(3))
                        .atMost(LIMIT)
                        .untilAsserted(() -> {
                            // Force redelivery of messages that may have been sent on a connection that was just cut.
                            subscriptions.forEach(server::expireLeases);
                            assertThat(apps).extracting(App::unfinished).containsOnly("");
                            assertThat(subscriptions).allMatch(subscription -> server.unacked(subscription) == 0);
                        });
                System.out.printf(
                        "Two apps: %d orders in %d s, kills %d and %d, cuts %d; duplicates recognised %d and %d%n",
                        ORDERS,
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin),
                        times[0],
                        times[1],
                        times[2],
                        customer.duplicates(),
                        supplier.duplicates());
                for (App app : apps) {
                    assertThat(app.database.strings(
                                    "select ORDER_KEY_ from LEDGER group by ORDER_KEY_ having count(*) <> 1"))
                            .as("moved more than once in " + app.name)
                            .isEmpty();
                    assertThat(app.database.count("LEDGER", "1 = 1"))
                            .as(app.name)
                            .isEqualTo(ORDERS);
                }
            }
        }
    }

    private static void pause(int millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
