package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failures of the database that the plugin's probe does not see, or that many consumers meet at once. */
@Tag("once")
@Tag("spring-boot")
@Tag("extended")
class PartialOutageTest {

    private static final String SUB = "orders-sub";

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final LogLines log = new LogLines();
    private volatile InterceptedDataSource.Interceptor fault = call -> {};
    private volatile JavaDelegate step = execution -> {};

    private final Node node = Node.start(
            database,
            Node.settings(server.endpoint())
                    .setDatabasePatience(Duration.ofMillis(300))
                    .setSweepInterval(Duration.ofMillis(100)),
            engine -> {
                engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> fault.on(call)));
                engine.setBeans(Map.of("step", (JavaDelegate) execution -> step.execute(execution)));
            });

    @AfterEach
    void stop() {
        heal();
        node.close();
        server.close();
        log.close();
    }

    private void heal() {
        fault = call -> {};
    }

    private AtomicInteger refuse(String statement, SQLException failure) {
        AtomicInteger refusals = new AtomicInteger();
        fault = call -> {
            if (!call.done() && call.isStatement(statement)) {
                refusals.incrementAndGet();
                throw failure;
            }
        };
        return refusals;
    }

    private void deploy(String ack) {
        server.createTopic("dead");
        server.createSubscription("dead-sub", "dead");
        server.createTopic("orders");
        server.createSubscription(SUB, "orders", SubscriptionOptions.ordered().withDeadLetterTopic("dead", 5));
        node.deployEvents(
                Map.of("e.event", Models.EVENT, "c.channel", Models.channel(SUB, "{\"ack\": \"" + ack + "\"}")));
        node.deployProcess(Models.chain(
                "order", Models.catchEvent("wait"), Models.service("bill", "step"), Models.userTask("billed")));
        soon().until(() -> consumer().state() == ConsumerStatus.State.RUNNING);
    }

    private void startAndPublish(String order) {
        node.engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", order));
        server.publish("orders", Models.completion(order, 1));
    }

    private void startOrders() {
        IntStream.range(0, 5).forEach(i -> node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("order", Map.of("auftragId", "A-" + i)));
    }

    private void publishOrders() {
        IntStream.range(0, 5).forEach(i -> server.publish("orders", Models.completion("A-" + i, 1)));
    }

    private ConsumerStatus consumer() {
        return node.pubsub.consumers().get(0);
    }

    private void assertRecovers() {
        heal();
        soon().until(() -> database.rows("DONE") == 5);
        soon().until(() -> consumer().isUp() && server.stats(SUB).openStreams() == 1);
        assertThat(database.count("ACT_RU_TASK", "1 = 1")).isEqualTo(5);
        assertThat(server.unacked("dead-sub")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "afterStore, into flw_pubsub_inbox",
        "afterCorrelation, into flw_pubsub_inbox",
        "afterCorrelation, into act_ru_task"
    })
    void pullingStopsUntilTheWorkItselfSucceeds(String ack, String failing) {
        deploy(ack);
        startOrders();
        refuse(failing, new SQLException("No space left on device", "53100"));

        publishOrders();

        soon().until(() -> !consumer().isUp() && server.stats(SUB).openStreams() == 0);
        soon().during(Duration.ofSeconds(5)).until(() -> server.stats(SUB).openStreams() == 0);
        assertThat(consumer().error()).contains("53100");
        assertThat(server.stats(SUB).nacks()).isZero();
        assertRecovers();
    }

    @Test
    void afterCorrelationNacksEachMessageOnceInAnOutage() {
        deploy("afterCorrelation");
        startOrders();
        refuse("flw_pubsub", new SQLException("gone", "08006"));

        publishOrders();

        soon().until(() -> !consumer().isUp() && server.stats(SUB).openStreams() == 0);
        soon().during(Duration.ofSeconds(5)).until(() -> server.stats(SUB).nacks() <= 5);
        assertRecovers();
    }

    @Test
    void aStepWhoseDatabaseFailsForOneOrderStopsNoOther() {
        deploy("afterCorrelation");
        step = execution -> {
            if (execution.getVariable("auftragId").equals("locked")) {
                throw new IllegalStateException(new SQLException("lock timeout", "55P03"));
            }
        };

        startAndPublish("locked");
        soon().during(Duration.ofSeconds(3)).until(() -> server.stats(SUB).nacks() == 0);
        startAndPublish("free");

        soon().until(() -> database.rows("DONE") == 1);
        soon().until(() -> server.stats(SUB).nacks() == 1);
        assertThat(server.unacked("dead-sub")).isZero();
    }

    @Test
    void aMessageIsNotStoredWithoutKeysBecauseOurQueryTimedOut() {
        deploy("afterStore");
        AtomicInteger refusals = new AtomicInteger();
        fault = call -> {
            boolean storing = Thread.currentThread().getName().startsWith("pubsub-store");
            if (storing
                    && !call.done()
                    && call.isStatement("flw_event_definition")
                    && refusals.incrementAndGet() <= 3) {
                throw new SQLException("canceling statement due to statement timeout", "57014");
            }
        };

        publishOrders();

        soon().until(() -> database.rows("WAITING") == 5);
        assertThat(refusals).hasValueGreaterThan(3);
        assertThat(inbox.rows()).allMatch(row -> row.payload() != null);
        assertThat(log.all()).noneMatch(line -> line.contains("stored raw"));
    }

    @Test
    void manyConsumersShareOneProbe() {
        Map<String, String> files = new HashMap<>();
        for (int i = 0; i < 15; i++) {
            server.createTopic("topic" + i);
            server.createSubscription("sub" + i, "topic" + i);
            files.put(i + ".channel", Models.channel("channel" + i, "sub" + i, "{}", Lab.FIXED, ""));
        }
        CountDownLatch answered = new CountDownLatch(1);
        AtomicInteger probes = new AtomicInteger();
        AtomicInteger pauseReads = new AtomicInteger();
        fault = call -> {
            if (!call.done() && call.isStatement("into flw_pubsub_lane")) {
                probes.incrementAndGet();
                Uninterruptibles.awaitUninterruptibly(answered);
            } else if (call.isStatement("from flw_pubsub_pause")
                    && Thread.currentThread().getName().contains("scheduler")) {
                pauseReads.incrementAndGet();
            }
        };

        try {
            node.deployEvents(files);
            soon().until(() -> node.pubsub.consumers().size() == 15);
            soon().during(Duration.ofSeconds(2)).until(() -> probes.get() == 1);
            int before = pauseReads.get();
            soon().until(() -> pauseReads.get() > before);
        } finally {
            answered.countDown();
        }

        soon().until(() ->
                node.pubsub.consumers().stream().allMatch(each -> each.state() == ConsumerStatus.State.RUNNING));
    }

    @Test
    void failedChannelRefreshesShareOneRetry() {
        deploy("afterStore");
        refuse("flw_channel_definition", new SQLException("gone", "08006"));
        Supplier<Long> failures = () -> log.all().stream()
                .filter(line -> line.contains("Can't read the deployed channels"))
                .count();
        soon().until(() -> failures.get() >= 10);

        long before = failures.get();
        soon().pollDelay(Duration.ofSeconds(6)).until(() -> true);

        // Six seconds hold at most six regular refreshes, and two retries.
        assertThat(failures.get() - before).isLessThanOrEqualTo(8);
    }
}
