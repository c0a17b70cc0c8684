package io.github.flowablepubsub.delivery.wakeup;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests messages that wait for their event definition. Another node deploys the definition, so the relay is not
 * notified and must discover it by polling.
 */
@Tag("no-missed-wake-up")
@Tag("extended")
class LateEventDefinitionTest {
    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final AtomicBoolean failNextScan = new AtomicBoolean();
    private Node node;
    private Node deployer;

    @BeforeEach
    void start() {
        node = Node.start(
                database,
                Node.settings(server.endpoint()).setSweepInterval(Duration.ofMillis(100)),
                engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> {
                    if (call.isStatement("'no_event_definition'", "flw_event_definition")
                            && failNextScan.getAndSet(false)) {
                        throw new SQLException("the statement timed out", "57014");
                    }
                })));
        deployer = Node.start(database, Node.settings(server.endpoint()).setAutoStart(false));
        server.createTopic("orders");
        server.createSubscription("orders-sub", "orders");
        node.deployEvents(Map.of(
                "orders.channel", Models.channel("orders", "orders-sub", "{}", "{\"jsonField\": \"type\"}", "")));
    }

    @AfterEach
    void stop() {
        deployer.close();
        node.close();
        server.close();
    }

    private String publishUnknown(String event) {
        String id = server.publish("orders", BillingLab.body(event, "A-1", event));
        assertThat(inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_EVENT_DEFINITION");
        return id;
    }

    private void deployWithReceiver(String event) {
        deployer.deployProcess(Models.chain(event, Models.catchEvent("wait", event)));
        deployer.deployEvents(Map.of(event + ".event", Models.event(event)));
        deployer.engine.getRuntimeService().startProcessInstanceByKey(event, Map.of("auftragId", "A-1"));
    }

    @Test
    void aWaitingMessageIsDeliveredEvenIfOneQueryForNewlyDeployedEventsFails() {
        String message = publishUnknown("paid");
        node.pubsub.stop();
        deployWithReceiver("paid");
        failNextScan.set(true);

        node.pubsub.start();

        soon().until(() -> !failNextScan.get() && database.rows("WAITING") == 0);
        inbox.messageInState(message, "DONE");
    }

    @Test
    void onlyAMessageWhoseEventWasDeployedTooLateExpires() {
        String inTime = publishUnknown("paid");
        String tooLate = publishUnknown("shipped");
        node.pubsub.stop();
        deployWithReceiver("paid");
        inbox.sql("update FLW_PUBSUB_INBOX set EXPIRES_AT_ = current_timestamp, NEXT_ATTEMPT_ = current_timestamp");
        soon().until(() ->
                database.count("FLW_PUBSUB_INBOX", "EXPIRES_AT_ < dateadd(millisecond, -10, current_timestamp)") == 2);
        deployWithReceiver("shipped");

        node.pubsub.start();

        soon().until(() -> database.count("FLW_PUBSUB_INBOX", "STATE_ in ('OPEN', 'WAITING')") == 0);
        assertThat(inbox.rows("STATE_ = 'DONE'"))
                .extracting(InboxTable.Row::messageId)
                .containsExactly(inTime);
        assertThat(inbox.rows("REASON_ = 'NO_EVENT_DEFINITION'"))
                .extracting(InboxTable.Row::messageId)
                .containsExactly(tooLate);
    }
}
