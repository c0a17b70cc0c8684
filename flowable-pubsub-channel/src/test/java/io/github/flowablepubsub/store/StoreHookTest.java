package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.subscriber.Intakes;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("safe-before-ack")
class StoreHookTest {

    private final AtomicInteger orders = new AtomicInteger();
    private volatile StoreHook secondHook;
    private Lab lab;

    @BeforeAll
    void start() {
        StoreHook second = (messages, connection) -> secondHook.storing(messages, connection);
        lab = Lab.start(
                TestDatabase.POSTGRES.create(),
                Map.of(),
                settings -> settings.setStoreHooks(List.of(StoreHookTest::writeReceipts, second)));
        lab.database.update("create table RECEIPT (MESSAGE_ID varchar(255))");
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("bill")));
        for (String ack : List.of("afterStore", "afterCorrelation")) {
            lab.channel(
                    ack,
                    "{\"ack\": \"" + ack + "\"}",
                    Lab.FIXED,
                    SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(100)));
        }
    }

    @BeforeEach
    void reset() {
        secondHook = (messages, connection) -> {};
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void theHookIsNotCalledForARedelivery(String channel) {
        lab.server.loseAcks(channel + "-sub", true);
        String id = publishForNewOrder(channel);
        lab.inbox.messageInState(id, "DONE");
        Lab.eventually("redelivered", () -> {
            lab.server.expireLeases(channel + "-sub");
            return lab.database.count("FLW_PUBSUB_INBOX", "DUPLICATES_ > 0 and MESSAGE_ID_ = '" + id + "'") == 1;
        });
        lab.server.loseAcks(channel + "-sub", false);

        assertDeliveredWithOneReceipt(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aFailingMessageIsRolledBackAndNacked_whileOthersAreStored(String channel) {
        String failingOrder = String.valueOf(orders.get() + 1);
        secondHook = (messages, connection) -> {
            if (messages.stream().anyMatch(message -> failingOrder.equals(message.correlationKey()))) {
                throw new IOException("confidential payload");
            }
        };
        try (LogLines log = new LogLines()) {
            long nacks = nacks(channel);
            String failing = publishForNewOrder(channel);
            assertDeliveredWithOneReceipt(publishForNewOrder(channel));
            assertNackedUntilTheHookIsFixed(channel, failing, nacks);
            assertThat(log.all()).noneMatch(line -> !line.startsWith("DEBUG") && line.contains("confidential"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "afterStore, select 1/0",
        "afterStore, rollback",
        "afterCorrelation, select 1/0",
        "afterCorrelation, rollback"
    })
    void aMessageIsNotAckedIfAHookSilentlyAbortsItsTransaction(String channel, String sql) {
        secondHook = (messages, connection) -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.execute();
            } catch (SQLException swallowed) {
                // Swallowing the exception is the hook's mistake that this test simulates.
            }
        };
        long nacks = nacks(channel);

        assertNackedUntilTheHookIsFixed(channel, publishForNewOrder(channel), nacks);
    }

    @Test
    void ifTheHookRejectsAMessageLaterMessagesOfItsOrderKeyInTheBatchAreNackedToo() {
        lab.channel("batch", "{}", Lab.FIXED, SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMinutes(1)));
        secondHook = (messages, connection) -> {
            if (messages.get(0).orderKey().equals("gate")) {
                // This hook blocks the thread that stores messages, so the next three messages end up in one batch.
                lab.publish("batch", Models.completion("refused", 13));
                lab.publish("batch", Models.completion("refused", 2));
                lab.publish("batch", Models.completion("other", 1));
                await().until(() -> Intakes.queued(lab.node.pubsub, new ChannelId("batch", "")) == 3);
            } else if (messages.stream()
                    .anyMatch(message -> message.content().text().contains("13"))) {
                throw new IOException("refused");
            }
        };
        lab.publish("batch", Models.completion("gate", 1));
        await().until(() -> nacks("batch") == 2);
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'batch'"))
                .extracting(InboxTable.Row::orderKey)
                .containsExactly("gate", "other");
    }

    @Test
    void aDatabaseOutageIsRetriedWithoutANack() {
        AtomicInteger calls = new AtomicInteger();
        secondHook = (messages, connection) -> {
            if (calls.incrementAndGet() < 3) {
                throw new SQLTransientConnectionException("refused", "08001");
            }
        };
        long nacks = nacks("afterStore");

        assertDeliveredWithOneReceipt(publishForNewOrder("afterStore"));
        assertThat(nacks("afterStore")).isEqualTo(nacks);
    }

    @Test
    void withAckAfterCorrelationTheHooksWritesAreRolledBackIfTheMessageHasNoReceiver() {
        long nacks = nacks("afterCorrelation");
        String id = lab.publish("afterCorrelation", Models.completion("late", 1));
        Lab.eventually("nacked", () -> nacks("afterCorrelation") > nacks);
        assertThat(receipts(id)).isZero();

        lab.startOrder("order", "late");
        assertDeliveredWithOneReceipt(id);
    }

    private void assertNackedUntilTheHookIsFixed(String channel, String id, long nacksBefore) {
        Lab.eventually("nacked", () -> nacks(channel) > nacksBefore);
        assertThat(lab.inbox.rows("MESSAGE_ID_ = '" + id + "'")).isEmpty();
        assertThat(receipts(id)).isZero();
        secondHook = (messages, connection) -> {};
        assertDeliveredWithOneReceipt(id);
    }

    private void assertDeliveredWithOneReceipt(String id) {
        lab.inbox.messageInState(id, "DONE");
        assertThat(receipts(id)).isEqualTo(1);
    }

    private String publishForNewOrder(String channel) {
        String order = String.valueOf(orders.incrementAndGet());
        lab.startOrder("order", order);
        return lab.publish(channel, Models.completion(order, 1));
    }

    private long nacks(String channel) {
        return lab.server.stats(channel + "-sub").nacks();
    }

    private long receipts(String id) {
        return lab.database.count("RECEIPT", "MESSAGE_ID = '" + id + "'");
    }

    private static void writeReceipts(List<NewMessage> messages, Connection connection) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert into RECEIPT values (?)")) {
            for (NewMessage message : messages) {
                insert.setString(1, message.messageId());
                insert.executeUpdate();
            }
        }
    }
}
