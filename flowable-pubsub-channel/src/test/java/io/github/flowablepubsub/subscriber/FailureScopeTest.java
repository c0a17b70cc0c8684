package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.server.SubscriptionOptions;
import java.io.EOFException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a failure in application code affects only one message, even if the exception looks like a database
 * outage. The timeout for outages ({@code databasePatience}) is set so high that no test reaches it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nothing-stops-the-rest")
@Tag("spring-boot")
@Tag("extended")
class FailureScopeTest {

    private final AtomicInteger names = new AtomicInteger();
    private volatile StoreHook hook = (messages, connection) -> {};
    private final BillingLab lab = new BillingLab(settings -> settings.setDatabasePatience(Duration.ofMinutes(10))
            .setStoreHooks(List.of((messages, connection) -> hook.storing(messages, connection))));

    /** The key of the running test's channel. Also the prefix of that test's order ids. */
    private String name;

    @AfterEach
    void heal() {
        hook = (messages, connection) -> {};
        lab.onStep(name + "-bad", execution -> {});
        soon().until(() -> lab.stats(name).unacked() == 0);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private void channel(String ack) {
        channel(ack, "{}");
    }

    private void channel(String ack, String consumer) {
        name = "orders" + names.incrementAndGet();
        lab.channel(
                name,
                "{'ack': '" + ack + "'}",
                consumer,
                SubscriptionOptions.ordered().withRetryPolicy(Duration.ofMillis(200)));
    }

    private void assertOthersAreDelivered(int orders) {
        lab.payOrders(name, name + "-good", orders, 0);
        soon().until(() -> lab.done(name) == orders);
        assertThat(lab.node.pubsub.consumers()).allMatch(ConsumerStatus::isUp);
    }

    private AtomicInteger failHook(String sqlState) {
        AtomicInteger failures = new AtomicInteger();
        hook = (messages, connection) -> {
            if (hasBadOrder(messages)) {
                failures.incrementAndGet();
                throw new SQLException("the hook's statement failed", sqlState);
            }
        };
        return failures;
    }

    private static boolean hasBadOrder(List<NewMessage> messages) {
        return messages.stream().anyMatch(message -> message.orderKey().contains("-bad"));
    }

    /**
     * The SQL states simulate a statement timeout and the outage of a second database. More orders fail than the
     * consumer has threads.
     */
    @ParameterizedTest
    @ValueSource(strings = {"57014", "08001"})
    void sqlErrorsInTheProcessStepsOfSomeInstancesDoNotBlockMessagesForOtherInstances(String sqlState) {
        channel("afterCorrelation");
        lab.onStep(name + "-bad", execution -> {
            throw new IllegalStateException(new SQLException("the step's statement failed", sqlState));
        });
        lab.payOrders(name, name + "-bad", 6, 0);
        soon().until(() -> lab.stats(name).outstanding() >= 4);

        assertOthersAreDelivered(20);
    }

    @ParameterizedTest
    @CsvSource({"afterStore, 57014", "afterStore, HY000", "afterCorrelation, 57014"})
    void aStoreHookThatFailsForSomeMessagesDoesNotBlockMessagesForOtherInstances(String ack, String sqlState) {
        channel(ack);
        AtomicInteger failures = failHook(sqlState);
        lab.payOrders(name, name + "-bad", 4, 0);
        soon().until(() -> failures.get() > 0);

        assertOthersAreDelivered(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void failingMessagesDoNotExhaustTheFlowControlLimit(String ack) {
        channel(ack, "{'maxOutstandingMessages': 2}");
        AtomicInteger failures = failHook("57014");
        lab.payOrders(name, name + "-bad", 2, 0);
        soon().until(() -> failures.get() >= 2);

        assertOthersAreDelivered(3);
    }

    @Test
    void messagesQueuedBehindAFailingMessageDoNotExhaustTheFlowControlLimit() {
        channel("afterCorrelation", "{'maxOutstandingMessages': 5}");
        AtomicInteger failures = failHook("57014");
        for (int i = 0; i < 6; i++) {
            lab.start(name + "-bad" + i);
            byte[] body = BillingLab.body("paid", name + "-bad" + i, "paid").getBytes(UTF_8);
            lab.server.publish(name, body, Map.of(), "one customer");
        }
        soon().until(() -> failures.get() > 0 && lab.stats(name).outstanding() > 1);

        assertOthersAreDelivered(3);
    }

    /**
     * A broken connection must not be blamed on the message at once: MySQL disconnects on an oversized statement, but a
     * failover is more common.
     */
    @Test
    void aMessageIsRetriedWithoutANackIfTheDatabaseConnectionBreaksOnceInAStoreHook() {
        channel("afterStore");
        AtomicInteger calls = new AtomicInteger();
        hook = (messages, connection) -> {
            if (calls.incrementAndGet() == 1) {
                throw new SQLException("Communications link failure", "08S01", new EOFException());
            }
        };

        assertOthersAreDelivered(1);

        assertThat(lab.stats(name).nacks()).isZero();
    }

    /** Simulates a JPA flush of the hook's entities that fails at the commit. */
    @Test
    void aStoreHookWhoseWritesFailAtCommitDoesNotBlockMessagesForOtherInstances() {
        channel("afterStore");
        AtomicInteger failures = new AtomicInteger();
        hook = (messages, connection) -> {
            if (hasBadOrder(messages)) {
                Context.getTransactionContext().addTransactionListener(TransactionState.COMMITTING, context -> {
                    failures.incrementAndGet();
                    throw new IllegalStateException(new SQLException("lock timeout", "55P03"));
                });
            }
        };
        lab.payOrders(name, name + "-bad", 1, 0);
        soon().until(() -> failures.get() > 0);

        assertOthersAreDelivered(5);
    }

    @Test
    void afterAStoreHookTimeoutMessagesOfTheSameOrderKeyAreStoredInOrderWithoutANack() {
        channel("afterStore");
        AtomicInteger failures = new AtomicInteger();
        hook = (messages, connection) -> {
            if (hasBadOrder(messages) && "paid".equals(messages.get(0).eventKey())) {
                failures.incrementAndGet();
                throw new SQLException("statement timeout", "57014");
            }
        };
        String first = lab.payOrders(name, name + "-bad", 1, 0).get(0);
        soon().until(() -> failures.get() > 0);
        String second = lab.publish(name, "shipped", name + "-bad0");
        assertOthersAreDelivered(5);
        assertThat(lab.inbox.rows("MESSAGE_ID_ = '" + second + "'")).isEmpty();

        hook = (messages, connection) -> {};

        assertThat(lab.message(first, "DONE").id())
                .isLessThan(lab.message(second, "DONE").id());
        assertThat(lab.stats(name).nacks()).isZero();
    }
}
