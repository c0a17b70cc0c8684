package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that the scan for missed wake-ups reaches every waiting message. The receivers appear on a node that wakes
 * nothing, while the consuming node is stopped, so only the scan can find them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-missed-wake-up")
@Tag("extended")
class MissedWakeUpsTest {

    private final Lab lab = Lab.start(
            TestDatabase.H2.create(), Map.of(), settings -> settings.setSweepInterval(Duration.ofMillis(100)));
    private final Node silent =
            Node.start(lab.database, Node.settings(lab.server.endpoint()).setAutoStart(false));
    private final RuntimeService runtime = silent.engine.getRuntimeService();
    private final ManyRows rows = new ManyRows(lab.database);

    @AfterEach
    void removeFillers() {
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'filler'");
        lab.inbox.sql("delete from ACT_RU_EVENT_SUBSCR where EVENT_NAME_ = 'Filler'");
        lab.node.pubsub.start();
    }

    @AfterAll
    void stop() {
        silent.close();
        lab.close();
    }

    @Test
    void theScanReadsBeyondItsFirstPageOfBpmnMessageSubscriptions() {
        lab.deployMessageReceiver("shop").messageChannel("shop", "shop", "{}");
        InboxTable.Row row = lab.complete("shop", "late", "WAITING");
        lab.node.pubsub.stop();
        rows.insert(
                "ACT_RU_EVENT_SUBSCR",
                BpmnMessageReceivers.PAGE,
                "ID_ = '!' || X", // sorts before the engine's ids
                "EVENT_TYPE_ = 'message'",
                "EVENT_NAME_ = 'Filler'",
                "CREATED_ = current_timestamp");
        String instance = runtime.startProcessInstanceByKey("shop", Map.of("auftragId", "late"))
                .getId();

        lab.node.pubsub.start();

        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void theScanReadsBeyondItsFirstPageOfWaitingRows() {
        lab.channel("orders", "{}").node.deployProcess(Models.PROCESS);
        rows.messages("filler", MissedWakeUps.PAGE, "STATE_ = 'WAITING'", "REASON_ = 'NO_MATCH'");
        InboxTable.Row row = lab.complete("orders", "behind", "WAITING");
        lab.node.pubsub.stop();
        String instance = runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "behind"))
                .getId();

        lab.node.pubsub.start();

        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void rowsThatWaitWithoutAReasonAreOpenedOnePagePerScan() {
        lab.node.pubsub.stop();
        rows.messages("filler", MissedWakeUps.PAGE + 1, "STATE_ = 'WAITING'");
        MissedWakeUps scan = newScan();

        scan.step(true);
        assertThat(waitingFillers()).isOne();

        scan.step(true);
        assertThat(waitingFillers()).isZero();
    }

    @Test
    void aRowThatWasLockedDuringTheScanForNewEventDefinitionsIsOpenedByTheNextScan() throws SQLException {
        lab.channel("undefined", "{}", "{\"fixedValue\": \"paid\"}");
        InboxTable.Row row = lab.complete("undefined", "locked", "WAITING");
        assertThat(row.reason()).isEqualTo("NO_EVENT_DEFINITION");
        lab.node.pubsub.stop();
        silent.deployEvents(Map.of("paid.event", Models.event("paid")));
        MissedWakeUps scan = newScan();

        try (Connection other = lab.database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select ID_ from FLW_PUBSUB_INBOX where ID_ = " + row.id() + " for update");
            scan.step(true);
            scan.step(false); // finds no further page, and completes the scan
            other.rollback();
        }
        assertThat(state(row)).isEqualTo("WAITING");

        scan.step(true);

        assertThat(state(row)).isEqualTo("OPEN");
    }

    private MissedWakeUps newScan() {
        return new MissedWakeUps(
                RetentionTest.transactions(lab.node), new ChannelRegistry(name -> name), lane -> {}, change -> {});
    }

    private long waitingFillers() {
        return lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = 'filler' and STATE_ = 'WAITING'");
    }

    private String state(InboxTable.Row row) {
        return lab.inbox.rows("ID_ = " + row.id()).get(0).state();
    }
}
