package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the SQL statements that store a batch of messages. Only channels with deduplication keys need additional
 * statements.
 */
@Tag("flat-cost")
class StoreStatementsTest {

    private static final ChannelId CHANNEL = new ChannelId("count", "");
    private static final Duration WINDOW = Duration.ofHours(1);

    @Test
    void storingABatchTakesFourSqlStatements_orSixWithDeduplicationKeys() {
        Database database = TestDatabase.H2.create();
        CountedSource counted = new CountedSource(TestDatabase.H2, database.pool());
        try (Node node = Node.start(
                database,
                Node.settings("127.0.0.1:9").setRelayEnabled(false).setSweepInterval(Duration.ofHours(1)),
                configuration -> configuration.setDataSource(counted.source()))) {
            MessageStore store = new MessageStore(
                    RetentionTest.transactions(node),
                    channel -> List.of(),
                    List.of(),
                    MessageStore.PUBLISH_RETRY_TOLERANCE);
            List<NewMessage> plain = IntStream.range(0, 20)
                    .mapToObj(i -> InboxFixture.message(CHANNEL, "p" + i, "key" + i))
                    .toList();
            List<NewMessage> keyed = plain.stream()
                    .map(message -> InboxFixture.keyed(
                            InboxFixture.message(CHANNEL, "k" + message.messageId(), message.orderKey() + "k"),
                            message.messageId()))
                    .toList();
            counted.begin(Thread.currentThread().getName()::equals);
            store.store(CHANNEL, plain, InboxFixture.keyPolicy(WINDOW));
            List<Counted> without = counted.end();
            counted.begin(Thread.currentThread().getName()::equals);
            store.store(CHANNEL, keyed, InboxFixture.keyPolicy(WINDOW));
            List<Counted> with = counted.end();
            assertThat(without)
                    .hasSize(4)
                    .noneMatch(statement -> statement.is("FLW_PUBSUB_DEDUP"))
                    .anyMatch(statement -> statement.is("insert into FLW_PUBSUB_INBOX"));
            assertThat(with).hasSize(6);
            assertThat(with.stream().filter(statement -> statement.is("FLW_PUBSUB_DEDUP")))
                    .hasSize(2);
        }
    }
}
