package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.support.CloseListener;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the app and its operators see of a pipelined delivery, beyond the generated models. */
@Tag("spring-boot")
class PipeliningTest {

    private static final List<String> SEEN = new CopyOnWriteArrayList<>();
    private static Lab lab;

    @BeforeAll
    static void start() {
        JavaDelegate watch = PipeliningTest::watch;
        lab = Lab.start(TestDatabase.POSTGRES, Map.of("watch", watch)).channel("orders", "{}");
        lab.node
                .deployProcess(
                        Models.chain("plain", Models.catchEvent("wait"), "<userTask id=\"task\" name=\"${price}\"/>"))
                .deployProcess(Models.chain(
                        "watched",
                        Models.catchEvent("wait"),
                        Models.service("step", "watch"),
                        Models.userTask("task")));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static void watch(DelegateExecution execution) {
        Connection connection =
                CommandContextUtil.getDbSqlSession().getSqlSession().getConnection();
        String tasks =
                "select count(*) from ACT_RU_TASK where PROC_INST_ID_ = '" + execution.getProcessInstanceId() + "'";
        Context.getCommandContext().addCloseListener(new CloseListener() {
            @Override
            public void afterSessionsFlush(CommandContext flushed) {
                SEEN.add("after the flush " + query(connection, tasks));
            }
        });
        Context.getTransactionContext()
                .addTransactionListener(
                        TransactionState.COMMITTING,
                        committing -> SEEN.add("before the commit " + query(connection, tasks)));
    }

    private static String query(Connection connection, String sql) {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            return result.next() ? result.getString(1) : "";
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String order(String id) {
        return lab.startProcess("plain", Map.of("auftragId", id, "price", "old"));
    }

    private static InboxTable.Row firstFailure(String order) {
        String failed = "MESSAGE_ID_ = '" + lab.publish("orders", Models.completion(order, 1))
                + "' and (LAST_ERROR_ is not null or STATE_ = 'DONE')";
        Lab.eventually("an outcome", () -> !lab.inbox.rows(failed).isEmpty());
        return lab.inbox.rows(failed).get(0);
    }

    private static AutoCloseable trigger(String on, String condition, String body) {
        lab.database.update(
                "create or replace function hook() returns trigger language plpgsql as $$ begin " + body + " end $$");
        lab.database.update(
                "create trigger hook before " + on + " for each row when (" + condition + ") execute function hook()");
        return () -> lab.database.update("drop function hook cascade");
    }

    @Test
    void theAppsCallbacksSeeTheWrites() {
        lab.startOrder("watched", "callbacks");

        lab.complete("orders", "callbacks", "DONE");

        assertThat(SEEN).containsExactly("after the flush 1", "before the commit 1");
    }

    @Test
    void aTriggerSeesWhatAnEventListenerHasWrittenBySql() {
        String instance = order("listener");
        var listener = new AbstractFlowableEventListener() {
            @Override
            public void onEvent(FlowableEvent event) {
                query(
                        CommandContextUtil.getDbSqlSession().getSqlSession().getConnection(),
                        "update ACT_RU_VARIABLE set TEXT_ = 'new' where NAME_ = 'price' and PROC_INST_ID_ = '"
                                + instance + "' returning 1");
            }

            @Override
            public boolean isFailOnException() {
                return true;
            }
        };
        lab.node.engine.getRuntimeService().addEventListener(listener, FlowableEngineEventType.ACTIVITY_SIGNALED);
        try {
            lab.complete("orders", "listener", "DONE");
        } finally {
            lab.node.engine.getRuntimeService().removeEventListener(listener);
        }

        assertThat(lab.database.strings("select NAME_ from ACT_RU_TASK where PROC_INST_ID_ = '" + instance + "'"))
                .containsExactly("new");
    }

    @Test
    @SuppressWarnings("try")
    void aRefusedUpdateOfTheInboxIsNotBlamedOnTheProcess() throws Exception {
        String instance = order("own");
        InboxTable.Row row;
        try (AutoCloseable refusing = trigger("update on FLW_PUBSUB_INBOX", "new.STATE_ = 'DONE'", "raise 'no';")) {
            row = firstFailure("own");
        }

        assertThat(row.reason()).isEqualTo("INFRASTRUCTURE_FAILED");
        assertThat(row.error()).contains("InboxMapper.xml");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    @SuppressWarnings("try")
    void aRefusedInsertOfTheProcessNamesItsStatement() throws Exception {
        String instance = order("theirs");
        InboxTable.Row row;
        try (AutoCloseable refusing = trigger("insert on ACT_RU_TASK", "true", "raise 'no';")) {
            row = firstFailure("theirs");
        }

        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("insertTask").doesNotContain("FLW_PUBSUB_INBOX");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    @SuppressWarnings("try")
    void theProcessIsRolledBackIfItsRowHasChanged() throws Exception {
        String instance = order("changed");
        InboxTable.Row row;
        try (AutoCloseable skipping = trigger("update on FLW_PUBSUB_INBOX", "new.STATE_ = 'DONE'", "return null;")) {
            row = firstFailure("changed");
            assertThat(lab.tasks(instance)).isZero();
        }

        assertThat(row.error()).contains("Inbox row changed");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    /** Otherwise a timeout of that read would pass for a busy instance, and be retried without a word. */
    @Test
    void aFailedPrefetchLeavesTheFailureToTheRealQuery() {
        String instance = order("prefetch");
        InboxTable.Row row;
        lab.database.update("alter table ACT_HI_ACTINST rename to AWAY");
        try {
            row = firstFailure("prefetch");
        } finally {
            lab.database.update("alter table AWAY rename to ACT_HI_ACTINST");
        }

        assertThat(row.error()).contains("TriggerCmd", "act_hi_actinst");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void aVariableThatCannotBeReadFailsTheProcess() {
        String instance = order("type");
        String setType =
                "update ACT_RU_VARIABLE set TYPE_ = '%s' where NAME_ = 'price' and PROC_INST_ID_ = '" + instance + "'";
        lab.database.update(setType.formatted("gone"));

        InboxTable.Row row = firstFailure("type");

        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        lab.database.update(setType.formatted("string"));
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }
}
