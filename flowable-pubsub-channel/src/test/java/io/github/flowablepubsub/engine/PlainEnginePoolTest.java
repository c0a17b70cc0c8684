package io.github.flowablepubsub.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the warning about a connection pool that is too small. In an engine without Spring, committing a transaction
 * that creates a job needs a second connection, so a small pool can deadlock.
 */
@Tag("extended")
class PlainEnginePoolTest {

    private static final String TWO_ASYNC_STEPS =
            """
            <startEvent id="start">
              <extensionElements>
                <flowable:eventType>paid</flowable:eventType>
                <flowable:eventOutParameter source="orderId" target="orderId"/>
              </extensionElements>
            </startEvent>
            <sequenceFlow sourceRef="start" targetRef="check"/>
            <serviceTask id="check" flowable:expression="${billing.check()}"/>
            <sequenceFlow sourceRef="check" targetRef="reserve"/>
            <serviceTask id="reserve" flowable:async="true" flowable:expression="${billing.check()}"/>
            <sequenceFlow sourceRef="reserve" targetRef="book"/>
            <serviceTask id="book" flowable:async="true" flowable:expression="${billing.book(orderId)}"/>""";

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final PubSubSettings settings = Node.settings(server.endpoint());
    private final LogLines log = new LogLines();
    private final List<String> booked = new CopyOnWriteArrayList<>();

    /** The bean that the process calls. */
    public record Billing(List<String> booked) {
        public void check() throws InterruptedException {
            Thread.sleep(100); // keeps all workers and job threads busy
        }

        public void book(String orderId) {
            booked.add(orderId);
        }
    }

    @AfterEach
    void stop() {
        log.close();
        server.close();
    }

    @Test
    void aPoolThatWorkersAndJobThreadsCanExhaustIsReported() {
        start(10, /* runsJobs= */ true).close();

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("has 10 connections", "6 relay workers", "8 job threads", "at least 30");
    }

    @Test
    void theRecommendedConnectionPoolSizeFollowsTheConfiguredNumberOfRelayThreads() {
        settings.setRelayThreads(4);

        start(12, /* runsJobs= */ true).close();
        start(14, /* runsJobs= */ true).close();

        assertThat(warnings()).singleElement().asString().contains("has 12 connections", "at least 14");
    }

    @Test
    void aSmallConnectionPoolCausesNoWarningIfTheAsyncExecutorIsOff() {
        start(10, /* runsJobs= */ false).close();

        assertThat(warnings()).isEmpty();
    }

    @Test
    void withTheRecommendedPoolSizeEachMessageOfABurstIsProcessedOnce() {
        List<String> orders = IntStream.range(0, 100).mapToObj(i -> "A-" + i).toList();
        server.createTopic("paid");
        server.createSubscription("in-paid-sub", "paid");
        orders.forEach(order -> server.publish("paid", "{\"orderId\": \"" + order + "\"}"));

        try (Node node = start(30, /* runsJobs= */ true)) {
            node.deployProcess(Models.definitions("order", TWO_ASYNC_STEPS));
            node.deployEvents(Map.of("paid.event", Snippets.event("paid"), "paid.channel", Snippets.fixed("paid", "")));
            Lab.eventually(
                    "all orders to end",
                    () -> database.count("ACT_HI_PROCINST", "END_TIME_ is not null") == orders.size());
        }

        assertThat(booked).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(warnings()).isEmpty();
    }

    private Node start(int connections, boolean runsJobs) {
        PooledDataSource pool = database.pool();
        pool.setPoolMaximumActiveConnections(connections);
        return Node.start(database, settings, engine -> {
            engine.setDataSource(pool);
            engine.setAsyncExecutorActivate(runsJobs);
            engine.setBeans(Map.of("billing", new Billing(booked)));
        });
    }

    private List<String> warnings() {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN") && line.contains("deadlock"))
                .toList();
    }
}
