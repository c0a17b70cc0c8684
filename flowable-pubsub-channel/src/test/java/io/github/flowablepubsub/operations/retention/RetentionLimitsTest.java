package io.github.flowablepubsub.operations.retention;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.modelcheck.Shop;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that retention reaches the rows and channels beyond each of its limits. The node is not started. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class RetentionLimitsTest {

    private static final String CHANNEL = "orderReplies";
    private static final String DONE = "STATE_ = 'DONE'";
    private static final int MANY = 2 * Retention.BATCH + 1;

    private final Shop shop = new Shop();
    private final Database database = shop.database;
    private final ManyRows rows = new ManyRows(database);
    private final ChannelRegistry channels = new ChannelRegistry(name -> name);
    private Duration elapsed = Duration.ZERO;

    @BeforeAll
    void deployChannel() {
        shop.deploy(Models.channel("orders-sub"));
        channels.reconcile(shop.registry());
    }

    @BeforeEach
    void clear() {
        database.update("truncate table FLW_PUBSUB_INBOX");
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void oneRunRemovesSeveralBatchesOfRows() {
        rows.messages(CHANNEL, MANY, DONE, daysAgo("FINISHED_AT_", 8));

        run(retention());

        assertThat(database.rows("DONE")).isZero();
    }

    @Test
    void oneRunClearsSeveralBatchesOfBodies() {
        rows.messages(CHANNEL, MANY, DONE, daysAgo("FINISHED_AT_", 2));

        run(retention());

        assertThat(database.count("FLW_PUBSUB_INBOX", "CLEARED_ = 1")).isEqualTo(MANY);
    }

    @Test
    void oneRunArchivesSeveralBatchesOnce_evenBehindAMessageWhoseArchivingFails() {
        rows.messages(CHANNEL, 1, DONE, daysAgo("FINISHED_AT_", 3), "MESSAGE_ID_ = 'refused'");
        rows.messages(CHANNEL, MANY, DONE, daysAgo("FINISHED_AT_", 2));
        List<String> archived = new ArrayList<>();

        run(retention((messages, connection) -> {
            List<String> ids =
                    messages.stream().map(one -> one.message().messageId()).toList();
            if (ids.contains("refused")) {
                throw new IllegalStateException("refused");
            }
            archived.addAll(ids);
        }));

        assertThat(archived).hasSize(MANY).doesNotHaveDuplicates();
    }

    @Test
    void idleLockRowsAreRemovedBeyondAPageOfRowsThatStay() {
        String ofChannel = "CHANNEL_KEY_ = '" + CHANNEL + "'";
        rows.insert("FLW_PUBSUB_LANE", Retention.BATCH, ofChannel, "ORDER_KEY_ = 'new' || X");
        rows.insert("FLW_PUBSUB_LANE", MANY, ofChannel, "ORDER_KEY_ = 'old' || X", daysAgo("CREATED_AT_", 2));
        Retention retention = retention();
        elapsed = elapsed.plusHours(1);

        run(retention);

        assertThat(database.strings("select ORDER_KEY_ from FLW_PUBSUB_LANE"))
                .hasSize(Retention.BATCH)
                .allMatch(key -> key.startsWith("new"));
    }

    @Test
    void onePurgeRemovesSeveralBatchesOfAuditEntries() {
        rows.insert("FLW_PUBSUB_AUDIT", MANY, "ACTION_ = 'RETRY'", "CHANNEL_KEY_ = 'any'", daysAgo("AT_", 2));

        retention().purgeAudit(Duration.ofDays(1));

        assertThat(database.count("FLW_PUBSUB_AUDIT", "1 = 1")).isZero();
    }

    @Test
    void oneRunCoversMoreChannelsThanOneStatementTakes() {
        undeployedChannels(QueryLimits.of("operations.retention.Retention.CHANNELS_PER_STATEMENT") + 1);

        run(retention());

        assertThat(database.rows("DONE")).isZero();
    }

    @Test
    void undeployedChannelsBeyondTheLimitAreCleanedAnHourAfterTheOthers() {
        undeployedChannels(QueryLimits.of("operations.retention.Retention.MAX_CHANNELS") + 1);
        Retention retention = retention();

        run(retention);
        assertThat(database.rows("DONE")).isOne();

        elapsed = elapsed.plusHours(1);
        run(retention);
        assertThat(database.rows("DONE")).isZero();
    }

    private void undeployedChannels(int count) {
        rows.messages("", count, "CHANNEL_KEY_ = 'gone' || X", DONE, daysAgo("FINISHED_AT_", 8));
    }

    private Retention retention(ArchiveHook... hooks) {
        return new Retention(RetentionTest.transactions(shop.node), List.of(hooks), new Ticker() {
            @Override
            public long read() {
                return elapsed.toNanos();
            }
        });
    }

    private void run(Retention retention) {
        retention.run(channels, new ChannelConfigReader(text -> text, Map.of()).defaultPolicy());
    }

    private static String daysAgo(String column, int days) {
        return column + " = dateadd(day, -" + days + ", current_timestamp)";
    }
}
