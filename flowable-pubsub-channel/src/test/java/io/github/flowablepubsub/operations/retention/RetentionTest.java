package io.github.flowablepubsub.operations.retention;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a node runs retention automatically. {@code RetentionContract} tests which rows retention affects. */
@Tag("no-message-is-lost")
public class RetentionTest {

    private static final String SHORT =
            "{\"retention\": {\"payload\": \"PT1H\"}, \"deduplication\": {\"window\": \"PT5H\"}}";

    @Test
    public void aRowReopenedAfterItsBodyWasClearedIsParkedWithAnExplanation() {
        Database database = TestDatabase.H2.create();
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start();
                Node node = node(database, server)) {
            String done = publish(server, "finished");
            node.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "finished"));
            inbox.messageInState(done, "DONE");
            inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = " + hoursAgo(2));
            eventually("cleared", () -> inbox.rows("CLEARED_ = 1").size() == 1);
            inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP");
            InboxTable.Row parked = inbox.messageInState(done, "PARKED");
            assertThat(parked.reason()).isEqualTo("UNREADABLE");
            assertThat(parked.error()).contains("after the retention period", "publish it again");
        }
    }

    @Test
    public void finishedRowsOfAnUndeployedChannelFollowTheApplicationsRetention() {
        Database database = TestDatabase.H2.create();
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start();
                Node node = node(database, server)) {
            finished(inbox, "yesterday", hoursAgo(30));
            finished(inbox, "recent", hoursAgo(8 * 24));
            finished(inbox, "fresh", hoursAgo(1));
            // Retention searches for undeployed channels only hourly, and when the deployed channels change.
            server.createTopic("other");
            server.createSubscription("other-sub", "other");
            node.deployEvents(Map.of("other.channel", Models.channel("other-sub")));
            eventually("removed", () -> inbox.rows().size() == 2);
            eventually("cleared", () -> inbox.rows("CLEARED_ = 1").size() == 1);
            assertThat(inbox.rows("CLEARED_ = 1").get(0).messageId()).isEqualTo("yesterday");
            assertThat(node.pubsub.isRunning()).isTrue();
        }
    }

    private static void finished(InboxTable inbox, String messageId, String at) {
        inbox.sql(
                "insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_, STATE_, FINISHED_AT_,"
                        + " PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) values ('renamed', '" + messageId
                        + "', 'h', 'k', 'DONE', " + at
                        + ", 'personal', '{}', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)");
    }

    private static Node node(Database database, PubSubServer server) {
        server.createTopic("storage");
        server.createSubscription("storage-sub", "storage");
        return Node.start(database, Node.settings(server.endpoint()).setRetentionInterval(Duration.ofSeconds(1)))
                .deployEvents(Map.of(
                        "e.event", Models.EVENT, "c.channel", Models.channel("c", "storage-sub", SHORT, Lab.FIXED, "")))
                .deployProcess(Models.PROCESS);
    }

    private static String publish(PubSubServer server, String auftragId) {
        return server.publish("storage", ByteString.copyFromUtf8(Models.completion(auftragId, 1)), Map.of(), "");
    }

    public static InboxTransactions transactions(Node node) {
        ProcessEngineConfigurationImpl engine =
                (ProcessEngineConfigurationImpl) node.engine.getProcessEngineConfiguration();
        return new InboxTransactions(engine.getCommandExecutor(), engine.getDataSource(), (session, row, parked) -> {});
    }

    private static String hoursAgo(int hours) {
        return "CURRENT_TIMESTAMP - interval '" + hours + "' hour";
    }
}
