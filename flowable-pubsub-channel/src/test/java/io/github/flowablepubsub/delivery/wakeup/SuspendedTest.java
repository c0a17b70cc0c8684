package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A message for a suspended receiver waits until the receiver is activated, however long that takes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-missed-wake-up")
@Tag("extended")
class SuspendedTest {

    private final Lab lab = Lab.start(TestDatabase.POSTGRES);
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    @BeforeAll
    void start() {
        lab.channel("wait", "{}")
                .channel("no-buffer", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}")
                .channel("starting", "{}", "{\"fixedValue\": \"purchase\"}");
        lab.node.deployEvents(Map.of("b.event", Models.event("purchase")));
        lab.node.deployProcess(
                Models.chain("p1", Models.catchEvent("wait", "orderCompleted"), Models.userTask("afterwards")));
        lab.node.deployProcess(
                Models.chain("p2", Models.catchEvent("wait", "orderCompleted"), Models.userTask("afterwards")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private InboxTable.Row suspended(String channel, String order) {
        InboxTable.Row row = lab.inbox.messageInState(lab.publish(channel, Models.completion(order, 1)), "WAITING");
        assertThat(row.reason()).as(row.toString()).isEqualTo("SUSPENDED");
        return row;
    }

    private void done(InboxTable.Row row) {
        lab.inbox.messageInState(row.messageId(), "DONE");
        assertThat(lab.database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + row.id()))
                .isZero();
    }

    private String suspendedOrder(String process, String order) {
        String instance = lab.startOrder(process, order);
        runtime.suspendProcessInstanceById(instance);
        return instance;
    }

    /** The message has a receiver, so it does not expire, even on a channel without buffering. */
    @Test
    void aMessageWaitsUntilItsSuspendedInstanceIsActivated() {
        String instance = suspendedOrder("p1", "s1");
        InboxTable.Row row = suspended("no-buffer", "s1");
        assertThat(row.error()).contains("is suspended: instance " + instance, "activity wait");
        assertThat(lab.database.count(
                        "FLW_PUBSUB_INBOX",
                        "EXPIRES_AT_ is null and FAILED_SINCE_ is null and NEXT_ATTEMPT_ > CURRENT_TIMESTAMP"
                                + " + interval '29' minute and ID_ = " + row.id()))
                .isEqualTo(1);
        runtime.activateProcessInstanceById(instance);
        done(row);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aSuspendedReceiverAlsoDelaysTheReceiverOfAnotherDefinition() {
        String active = lab.startOrder("p1", "s2");
        String asleep = suspendedOrder("p2", "s2");
        InboxTable.Row row = suspended("wait", "s2");
        assertThat(row.error()).contains("suspended and holds up 1 active receiver: instance " + asleep);
        assertThat(lab.tasks(active) + lab.tasks(asleep)).isZero();
        runtime.activateProcessInstanceById(asleep);
        done(row);
        assertThat(lab.tasks(active)).isEqualTo(1);
        assertThat(lab.tasks(asleep)).isEqualTo(1);
    }

    @Test
    void twoReceiversOfOneDefinitionAreAmbiguousEvenIfOneIsSuspended() {
        lab.startOrder("p1", "s3");
        suspendedOrder("p1", "s3");
        String id = lab.publish("wait", Models.completion("s3", 1));
        assertThat(lab.inbox.messageInState(id, "PARKED").reason()).isEqualTo("AMBIGUOUS");
    }

    /** Simulates a crash between activation and wake-up: the instance is active, but the plugin was not notified. */
    @Test
    void aMessageIsDeliveredEvenIfThePluginIsNotNotifiedOfItsInstancesActivation() {
        String instance = suspendedOrder("p1", "s4");
        String other = suspendedOrder("p1", "s4b");
        InboxTable.Row row = suspended("wait", "s4");
        InboxTable.Row stillSuspended = suspended("wait", "s4b");
        lab.database.update(
                "update ACT_RU_EXECUTION set SUSPENSION_STATE_ = 1 where PROC_INST_ID_ = '" + instance + "'");
        done(row);
        assertThat(lab.inbox.rows("ID_ = " + stillSuspended.id()).get(0).attempts())
                .as("those still suspended are left alone")
                .isEqualTo(1);
        runtime.activateProcessInstanceById(other);
        done(stillSuspended);
    }

    @Test
    void ifASuspendedInstanceIsDeletedItsWaitingMessageGoesToTheNextMatchingInstance() {
        String instance = suspendedOrder("p1", "s5");
        InboxTable.Row row = suspended("wait", "s5");
        runtime.deleteProcessInstance(instance, "not needed");
        Lab.eventually("it waits for a subscription again", () -> "NO_MATCH"
                .equals(lab.inbox.rows("ID_ = " + row.id()).get(0).reason()));
        String next = lab.startOrder("p1", "s5");
        done(row);
        assertThat(lab.tasks(next)).isEqualTo(1);
    }

    @Test
    void aMessageRetriedBySqlWaitsAgainWhileItsInstanceIsSuspended_andIsDeliveredOnceItIsActive() {
        String instance = suspendedOrder("p1", "s6");
        InboxTable.Row row = suspended("wait", "s6");
        String repair = "UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = " + row.id();
        lab.database.update("update FLW_PUBSUB_INBOX set LAST_ERROR_ = 'before' where ID_ = " + row.id());
        lab.inbox.sql(repair);
        Lab.eventually("looked at", () -> {
            InboxTable.Row now = lab.inbox.rows("ID_ = " + row.id()).get(0);
            return now.state().equals("WAITING") && String.valueOf(now.error()).contains("is suspended");
        });
        lab.database.update(
                "update ACT_RU_EXECUTION set SUSPENSION_STATE_ = 1 where PROC_INST_ID_ = '" + instance + "'");
        lab.inbox.sql(repair);
        done(row);
    }

    /**
     * After the instance is activated but before the message is delivered, the test reopens the row with SQL and
     * suspends the instance again. {@code FLW_PUBSUB_MATCH_KEY} then still has the entries from the message's first
     * wait.
     */
    @Test
    void aMessageRetriedBySqlJustAfterItsInstanceWasActivatedIsStillDelivered() throws SQLException {
        String instance = suspendedOrder("p1", "s8");
        InboxTable.Row row = suspended("wait", "s8");
        try (Connection other = lab.database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select * from FLW_PUBSUB_LANE where ORDER_KEY_ = 's8' for update");
            runtime.activateProcessInstanceById(instance);
            lab.inbox.messageInState(row.messageId(), "OPEN");
            lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                    + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = " + row.id());
            runtime.suspendProcessInstanceById(instance);
            other.rollback();
        }
        lab.inbox.messageInState(row.messageId(), "WAITING");
        runtime.activateProcessInstanceById(instance);
        done(row);
    }

    @Test
    void suspendingADefinitionDelaysMessagesForItsStartEventButNotForItsRunningInstances() {
        lab.node.deployProcess(Models.definitions(
                "purchasing",
                "<startEvent id=\"s\"><extensionElements><flowable:eventType>purchase</flowable:eventType>"
                        + "</extensionElements></startEvent><userTask id=\"afterwards\"/>"
                        + Models.flow("s", "afterwards")));
        lab.node.engine.getRepositoryService().suspendProcessDefinitionByKey("purchasing");
        String id = lab.publish("starting", "{\"auftragId\": \"s8\", \"text\": \"new\"}");
        InboxTable.Row row = lab.inbox.messageInState(id, "WAITING");
        assertThat(row.reason()).isEqualTo("SUSPENDED");
        assertThat(row.error()).contains("process definition is suspended: start of purchasing ");
        lab.node.engine.getRepositoryService().activateProcessDefinitionByKey("purchasing");
        done(row);
        assertThat(lab.tasksOf("purchasing")).isEqualTo(1);

        String running = lab.startOrder("p2", "s9");
        lab.node.engine.getRepositoryService().suspendProcessDefinitionByKey("p2");
        try {
            lab.inbox.messageInState(lab.publish("wait", Models.completion("s9", 1)), "DONE");
            assertThat(lab.tasks(running)).isEqualTo(1);
        } finally {
            lab.node.engine.getRepositoryService().activateProcessDefinitionByKey("p2");
        }
    }
}
