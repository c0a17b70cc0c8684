package io.github.flowablepubsub.pipelining;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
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
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.ibatis.builder.StaticSqlSource;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.SqlCommandType;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.Session;
import org.flowable.common.engine.impl.persistence.entity.PropertyEntity;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cmd.SetProcessDefinitionVersionCmd;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;
import org.slf4j.LoggerFactory;

/** What the app and its operators see of a pipelined delivery, beyond the generated models. */
@Tag("spring-boot")
class PipeliningTest {

    private static final List<String> SEEN = new CopyOnWriteArrayList<>();
    private static Lab lab;
    private static volatile Runnable step = () -> {};
    private static volatile Delivery answer;

    @BeforeAll
    static void start() {
        JavaDelegate watch = PipeliningTest::watch;
        JavaDelegate work = execution -> step.run();
        ReceiverLookup lookup = message -> Optional.of(answer);
        ClaimCheck fetch = (body, attributes) -> {
            step.run();
            return "{\"completedItems\": 1}".getBytes(UTF_8);
        };
        lab = Lab.start(TestDatabase.POSTGRES, Map.of("watch", watch, "work", work, "lookup", lookup, "fetch", fetch))
                .channel("orders", "{}")
                .channel("impatient", "{\"retry\": {\"initialDelay\": \"PT0.01S\", \"giveUpAfter\": \"PT0S\"}}");
        lab.node
                .deployProcess(Models.chain(
                        "working", Models.catchEvent("wait"), Models.service("step", "work"), Models.userTask("task")))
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
        Connection connection = connection();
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

    private static Connection connection() {
        return CommandContextUtil.getDbSqlSession().getSqlSession().getConnection();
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
                        connection(),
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

    /** The subscription still names the old model, whose wait has no listener. */
    @Test
    void aTriggerSeesWhatTheListenerOfANewerModelHasWrittenBySql() {
        String model = Models.chain("versioned", Models.catchEvent("wait"), Models.userTask("task"));
        lab.node.deployProcess(model);
        String instance = lab.startOrder("versioned", "versioned");
        lab.node.deployProcess(model.replace(
                "</extensionElements>",
                "<flowable:executionListener event=\"end\" delegateExpression=\"${work}\"/></extensionElements>"));
        lab.node.engine.getManagementService().executeCommand(new SetProcessDefinitionVersionCmd(instance, 2));
        String ofWait = " where ACT_ID_ = 'wait' and PROC_INST_ID_ = '" + instance + "'";
        step = () -> query(connection(), "update ACT_RU_ACTINST set REV_ = 10" + ofWait + " returning 1");

        InboxTable.Row row = firstFailure("versioned");

        step = () -> {};
        assertThat(row.state()).isEqualTo("DONE");
        assertThat(lab.database.strings("select REV_ from ACT_RU_ACTINST" + ofWait))
                .containsExactly("11");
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

    private static InboxTable.Row afterSeveralAttempts(String order) {
        String settled = "MESSAGE_ID_ = '" + lab.publish("impatient", Models.completion(order, 1))
                + "' and (STATE_ <> 'OPEN' or ATTEMPTS_ > 3 and REASON_ <> 'IN_WORK')";
        return await().until(() -> lab.inbox.rows(settled), rows -> !rows.isEmpty())
                .get(0);
    }

    @Test
    @SuppressWarnings("try")
    void aTimeoutOfFlowablesWriteParksNothing() throws Exception {
        String instance = order("timeout");
        InboxTable.Row row;
        try (AutoCloseable slow = trigger("insert on ACT_RU_TASK", "true", "raise query_canceled;")) {
            row = afterSeveralAttempts("timeout");
        }

        assertThat(row.reason()).isEqualTo("INFRASTRUCTURE_FAILED");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void aTimeoutOfTheStepsStatementParksItsMessage() {
        String instance = lab.startOrder("working", "slow");
        step = () -> query(connection(), "do $$ begin raise query_canceled; end $$");

        InboxTable.Row row = afterSeveralAttempts("slow");

        step = () -> {};
        assertThat(row.state()).isEqualTo("PARKED");
        assertThat(lab.tasks(instance)).isZero();
    }

    @Test
    void aTriggerSeesWhatHasChangedDuringTheClaimCheck() {
        lab.server.createTopic("large");
        lab.server.createSubscription("large-sub", "large");
        lab.node
                .deployEvents(Map.of(
                        "large.event",
                        """
                        {"key": "large", "payload": [
                           {"name": "auftragId", "type": "string", "header": true, "correlationParameter": true},
                           {"name": "completedItems", "type": "integer"}]}
                        """,
                        "large.channel",
                        Models.channel(
                                "large",
                                "large-sub",
                                "{}",
                                "{\"fixedValue\": \"large\"}",
                                ", \"claimCheckDelegateExpression\": \"${fetch}\"")))
                .deployProcess(Models.chain(
                        "large",
                        Models.catchEvent("wait").replace("orderCompleted", "large"),
                        "<userTask id=\"task\" name=\"${price}\"/>"));
        String instance = lab.startProcess("large", Map.of("auftragId", "large", "price", "old"));
        String ofInstance = " where PROC_INST_ID_ = '" + instance + "'";
        step = () ->
                lab.database.update("update ACT_RU_VARIABLE set TEXT_ = 'new'" + ofInstance + " and NAME_ = 'price'");

        lab.inbox.messageInState(lab.publish("large", ByteString.EMPTY, Map.of("auftragId", "large")), "DONE");

        assertThat(lab.database.strings("select NAME_ from ACT_RU_TASK" + ofInstance))
                .containsExactly("new");
    }

    /** The server's text for a refused row quotes that row, and so the body. */
    @Test
    @SuppressWarnings("try")
    void flowableDoesNotLogAFailedUpdateOfTheInbox() throws Exception {
        Logger flowable = (Logger) LoggerFactory.getLogger(CommandContext.class);
        Level before = flowable.getLevel();
        ListAppender<ILoggingEvent> errors = new ListAppender<>();
        errors.start();
        flowable.setLevel(Level.ERROR);
        flowable.addAppender(errors);
        order("quiet");
        lab.startOrder("working", "swallowed");
        step = () -> assertThatThrownBy(() -> query(connection(), "select 1 / 0"));
        InboxTable.Row refused;
        InboxTable.Row aborted;
        try (AutoCloseable refusing = trigger("update on FLW_PUBSUB_INBOX", "new.STATE_ = 'DONE'", "raise 'no';")) {
            refused = firstFailure("quiet");
            aborted = firstFailure("swallowed");
        } finally {
            step = () -> {};
            flowable.detachAppender(errors);
            flowable.setLevel(before);
        }

        lab.done(refused);
        lab.done(aborted);
        assertThat(aborted.error()).contains("25P02");
        assertThat(errors.list)
                .noneMatch(line -> line.getThrowableProxy().getMessage().contains("FLW_PUBSUB_INBOX"));
    }

    @Test
    @SuppressWarnings("try")
    void aFailureNamesItsStatementWithAutosaveToo() throws Exception {
        String instance = lab.startOrder("working", "autosave");
        step = PipeliningTest::autosaveDuringThisCommand;
        InboxTable.Row row;
        try (AutoCloseable refusing = trigger("insert on ACT_RU_TASK", "true", "raise 'no';")) {
            row = firstFailure("autosave");
        }

        lab.done(row);
        assertThat(row.error()).contains("insertTask").doesNotContain("FLW_PUBSUB_INBOX");
        assertThat(lab.tasks(instance)).isOne();
    }

    private static void autosaveDuringThisCommand() {
        try {
            PGConnection driver = connection().unwrap(PGConnection.class);
            driver.setAutosave(AutoSave.ALWAYS);
            Context.getCommandContext().addCloseListener(new CloseListener() {
                @Override
                public void closed(CommandContext command) {
                    driver.setAutosave(AutoSave.NEVER);
                }

                @Override
                public void closeFailure(CommandContext command) {
                    closed(command);
                }
            });
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theAppsTextWithTwoStatementsShiftsNoCount() {
        String instance = lab.startOrder("working", "two");
        String nothing = "update ACT_RU_VARIABLE set REV_ = REV_ where false";
        step = () -> {
            Configuration mybatis =
                    CommandContextUtil.getDbSqlSession().getSqlSession().getConfiguration();
            if (!mybatis.hasStatement("app.two")) {
                var sql = new StaticSqlSource(mybatis, nothing + ";" + nothing);
                mybatis.addMappedStatement(
                        new MappedStatement.Builder(mybatis, "app.two", sql, SqlCommandType.UPDATE).build());
            }
            CommandContextUtil.getDbSqlSession().update("app.two", "");
        };

        InboxTable.Row row = firstFailure("two");

        step = () -> {};
        assertThat(row.state()).isEqualTo("DONE");
        assertThat(lab.tasks(instance)).isOne();
    }

    /** With more, every query of the server has to search {@code pg_subtrans} while the transaction runs. */
    @Test
    void anActionWithManyCallsStaysBelow64Subtransactions() {
        String instance = order("calls");
        answer = Delivery.toInstance(instance, () -> IntStream.range(0, 70)
                .forEach(i -> lab.node.engine.getRuntimeService().setVariable(instance, "item" + i, i)));

        lab.lookupChannel("lookup", Lab.FIXED).complete("lookup", "calls", "DONE");

        List<String> writers = lab.database.strings("select xmin from ACT_RU_VARIABLE where NAME_ like 'item%'");
        assertThat(writers).hasSize(70);
        assertThat(writers.stream().distinct().count()).isBetween(2L, 63L);
    }

    @Test
    void aSessionOfTheAppGetsRealCountsWhenItIsFlushed() {
        lab.startOrder("working", "session");
        List<Integer> counts = new CopyOnWriteArrayList<>();
        Session own = new Session() {
            @Override
            public void flush() {
                counts.add(deleteNothing());
            }

            @Override
            public void close() {}
        };
        step = () -> Context.getCommandContext().getSessions().put(own.getClass(), own);

        lab.complete("orders", "session", "DONE");

        assertThat(counts).containsExactly(0);
    }

    private static int deleteNothing() {
        return CommandContextUtil.getDbSqlSession().getSqlSession().delete("deleteByteArrayNoRevisionCheck", "none");
    }

    @Test
    void aPrefetchedRowIsUsedOnlyUntilItMayHaveChanged() {
        lab.startOrder("working", "stale");
        List<String> read = new CopyOnWriteArrayList<>();
        step = () -> {
            read.add(readAfterChange("unnoticed", true, () -> {}));
            read.add(readAfterChange("touched", false, () -> {}));
            read.add(readAfterChange("written", true, PipeliningTest::deleteNothing));
        };

        lab.complete("orders", "stale", "DONE");

        assertThat(read).containsExactly("old", "new", "new");
    }

    /** Prefetches a property, changes it behind MyBatis' back, and reads it. */
    private static String readAfterChange(String name, boolean untouched, Runnable meanwhile) {
        SqlSession sql = CommandContextUtil.getDbSqlSession().getSqlSession();
        lab.database.update("insert into ACT_GE_PROPERTY values ('" + name + "', 'old', 1)");
        Pipeline.current().expect(() -> List.of(new ExpectedRead("selectProperty", name, () -> untouched)));
        sql.selectOne("selectProperty", "before " + name);
        lab.database.update("update ACT_GE_PROPERTY set VALUE_ = 'new' where NAME_ = '" + name + "'");
        meanwhile.run();
        return sql.<PropertyEntity>selectOne("selectProperty", name).getValue();
    }
}
