package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.StoreHook;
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
import java.util.List;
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

/**
 * Tests database failures that the plugin's probe (a test write) does not detect, or that affect many consumers at
 * once.
 */
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class PartialOutageTest {

    private static final String SUB = "orders-sub";

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final LogLines log = new LogLines();
    private volatile InterceptedDataSource.Interceptor fault = call -> {};
    private volatile JavaDelegate step = execution -> {};
    private volatile StoreHook hook = (messages, connection) -> {};

    private final Node node = Node.start(
            database,
            Node.settings(server.endpoint())
                    .setDatabasePatience(Duration.ofMillis(300))
                    .setStoreHooks(List.of((messages, connection) -> hook.storing(messages, connection)))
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
        "afterStore, into flw_pubsub_inbox, 53100",
        "afterCorrelation, into flw_pubsub_inbox, 53100",
        "afterStore, into flw_pubsub_inbox, ZZ999",
        "afterCorrelation, update flw_pubsub_inbox, ZZ999"
    })
    void pullingStopsWhileWritesToTheInboxFail_andResumesAfterwards(String ack, String failing, String sqlState) {
        deploy(ack);
        startOrders();
        refuse(failing, new SQLException("The plugin's own statement fails", sqlState));
        publishOrders();

        soon().until(() -> !consumer().isUp() && server.stats(SUB).openStreams() == 0);
        soon().during(Duration.ofSeconds(5)).until(() -> server.stats(SUB).openStreams() == 0);
        assertThat(consumer().error()).contains(sqlState);
        assertThat(server.stats(SUB).nacks()).isZero();
        assertRecovers();
    }

    /** HY000 with code 9001 is what ProxySQL answers when it reaches no server. */
    @ParameterizedTest
    @CsvSource({"afterCorrelation, 08006, 0", "afterStore, HY000, 9001"})
    void eachMessageIsNackedOnceInAnOutage(String ack, String sqlState, int code) {
        deploy(ack);
        startOrders();
        refuse("flw_pubsub", new SQLException("gone", sqlState, code));
        publishOrders();

        soon().until(() -> !consumer().isUp() && server.stats(SUB).openStreams() == 0);
        soon().during(Duration.ofSeconds(5)).until(() -> server.stats(SUB).nacks() <= 5);
        assertRecovers();
    }

    /** The step's exception does not reveal the outage, but the plugin's test write to the database fails. */
    @Test
    void aStepThatFailsDuringAnOutageDoesNotCountAsAProcessFailure() {
        deploy("afterCorrelation");
        startOrders();
        step = execution -> {
            refuse("into flw_pubsub_lane", new SQLException("gone", "ZZ999"));
            throw new IllegalStateException("can't bill");
        };
        publishOrders();

        soon().until(() -> !consumer().isUp() && server.stats(SUB).openStreams() == 0);

        assertThat(log.all()).noneMatch(line -> line.contains("PROCESS_FAILED"));
        step = execution -> {};
        assertRecovers();
    }

    /**
     * The plugin must rule out a database outage from its successful test write alone, because no other message is
     * delivered during the failures.
     */
    @ParameterizedTest
    @CsvSource({"afterCorrelation, step", "afterCorrelation, changes", "afterStore, hook"})
    void aMessageThatKeepsFailingInTheApplicationIsNackedAfterATimeout(String ack, String where) {
        deploy(ack);
        startOrders();
        SQLException timeout = new SQLException("lock timeout", "55P03");
        switch (where) {
            case "step" ->
                step = execution -> {
                    throw new IllegalStateException(timeout);
                };
            case "hook" ->
                hook = (messages, connection) -> {
                    throw timeout;
                };
            default -> refuse("into act_ru_task", timeout);
        }

        server.publish("orders", Models.completion("A-0", 1).getBytes(UTF_8), Map.of(), "A-0");

        soon().until(() -> server.stats(SUB).nacks() >= 2);
        assertThat(consumer().isUp()).isTrue();
        assertThat(server.stats(SUB).streamsOpened()).isEqualTo(1);
    }

    @Test
    void aTimedOutEventDefinitionQueryIsRetriedInsteadOfStoringTheMessageUnparsed() {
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
    void manyConsumersShareOneCheckOfDatabaseAvailability() {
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
    void repeatedFailuresToReadTheDeployedChannelsDoNotMultiplyTheRetries() {
        deploy("afterStore");
        refuse("flw_channel_definition", new SQLException("gone", "08006"));
        Supplier<Long> failures = () -> log.all().stream()
                .filter(line -> line.contains("Can't read the deployed channels"))
                .count();
        soon().until(() -> failures.get() >= 10);

        long before = failures.get();
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(6)); // let failed refreshes accumulate

        // At most six periodic refreshes and two retries fit into six seconds.
        assertThat(failures.get() - before).isLessThanOrEqualTo(8);
    }
}
