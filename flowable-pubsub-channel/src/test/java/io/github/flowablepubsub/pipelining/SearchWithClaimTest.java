package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.impl.transformer.DefaultInboundEventTransformer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The search that travels with the claim is a guess, and is older than the reading of the message. */
@Tag("extended")
@Tag("spring-boot")
class SearchWithClaimTest {

    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    private static final AtomicInteger GUESSES = new AtomicInteger();
    private static final AtomicReference<Runnable> AFTER_GUESS = new AtomicReference<>();
    private static final AtomicReference<String> TIMEOUT_OF_STEP = new AtomicReference<>();
    private static Lab lab;

    @BeforeAll
    static void start() {
        Database database = TestDatabase.POSTGRES.create();
        InboundEventTransformer same = new DefaultInboundEventTransformer();
        JavaDelegate read = execution -> TIMEOUT_OF_STEP.set(statementTimeout());
        lab = Lab.start(
                database,
                Map.of("same", same, "read", read),
                settings -> settings,
                engine ->
                        engine.setDataSource(InterceptedDataSource.wrap(database.pool(), SearchWithClaimTest::watch)));
        lab.node.deployEvents(Map.of("p.event", Models.event("paid"), "o.event", Models.event("opened")));
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait", "paid"), Models.userTask("invoice")));
    }

    private static String statementTimeout() {
        Connection connection =
                CommandContextUtil.getDbSqlSession().getSqlSession().getConnection();
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("show statement_timeout")) {
            return result.next() ? result.getString(1) : "";
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void watch(InterceptedDataSource.Call call) {
        // A worker may also visit a lane that has no open message.
        if (call.done()
                && call.isStatement("from flw_pubsub_lane", "from act_ru_event_subscr")
                && !lab.inbox.rows("STATE_ = 'OPEN'").isEmpty()) {
            GUESSES.incrementAndGet();
            Runnable once = AFTER_GUESS.getAndSet(null);
            if (once != null) {
                CompletableFuture.runAsync(once, task -> new Thread(task).start())
                        .join();
            }
        }
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static String publish(String channel, String event, String order) {
        return lab.publishNew(channel, "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order));
    }

    private static void pay(String channel, String order) {
        String instance = lab.startOrder("order", order);
        lab.inbox.messageInState(publish(channel, "paid", order), "DONE");
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void anInstanceThatBeginsToWaitRightAfterTheSearchGetsItsMessage() {
        pay(channel("late"), "late-1");
        AtomicReference<String> instance = new AtomicReference<>();
        AFTER_GUESS.set(() -> instance.set(lab.startOrder("order", "late-2")));

        lab.inbox.messageInState(publish("late", "paid", "late-2"), "DONE");

        assertThat(lab.tasks(instance.get())).isOne();
    }

    @Test
    void aMessageWhoseReceiverEndsRightAfterTheSearchTriggersNothing() {
        pay(channel("gone"), "gone-1");
        String instance = lab.startOrder("order", "gone-2");
        AFTER_GUESS.set(() -> lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "cancelled"));

        InboxTable.Row row = firstOutcome(publish("gone", "paid", "gone-2"));

        assertThat(AFTER_GUESS).hasNullValue();
        assertThat(row.reason()).isIn("NO_MATCH", "LEFTOVER");
        assertThat(lab.tasks(instance)).isZero();
    }

    /** The guess is wrong for the newer message, but is the query that asks about the older one. */
    @Test
    void aWrongGuessDoesNotHideTheReceiverOfAnOlderMessage() {
        lab.node.deployProcess(Models.definitions(
                "opening",
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>opened</flowable:eventType>"
                        + "</extensionElements></startEvent>" + Models.userTask("task")
                        + Models.flow("start", "task")));
        // Changed by SQL, so that no wake-up reopens the older message.
        String rename = "update ACT_RU_EVENT_SUBSCR set EVENT_TYPE_ = '%s' where PROC_INST_ID_ = '"
                + lab.startOrder("order", "older-1") + "'";
        lab.database.update(rename.formatted("hidden"));
        String older = publish(channel("older"), "paid", "older-1");
        lab.inbox.messageInState(older, "WAITING");
        AFTER_GUESS.set(() -> lab.database.update(rename.formatted("paid")));

        String newer = publish("older", "opened", "older-1");

        lab.inbox.messageInState(newer, "DONE");
        lab.inbox.messageInState(older, "DONE");
        assertThat(AFTER_GUESS).hasNullValue();
        assertThat(lab.database.strings(
                        "select MESSAGE_ID_ from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'older' order by FINISHED_AT_"))
                .containsExactly(older, newer);
    }

    @Test
    void alternatingEventsStopTheGuessing() {
        pay(channel("mixed"), "mixed-0");
        firstOutcome(publish("mixed", "orderCompleted", "mixed-1"));
        GUESSES.set(0);

        for (int i = 2; i < 8; i++) {
            firstOutcome(publish("mixed", i % 2 == 0 ? "paid" : "orderCompleted", "mixed-" + i));
        }

        assertThat(GUESSES).hasValue(0);
    }

    @Test
    void aChannelWhoseBeanReadsTheMessageSearchesAfterIt() {
        String bean = ", \"eventTransformerDelegateExpression\": \"${same}\"";
        channel("bean");
        lab.node.deployEvents(Map.of("bean.channel", Models.channel("bean", "bean-sub", "{}", BY_TYPE, bean)));
        pay("bean", "bean-1");
        GUESSES.set(0);

        List.of("bean-2", "bean-3").forEach(order -> pay("bean", order));

        assertThat(GUESSES).hasValue(0);
    }

    /** The query for such a body comes before the search, and so would drop the guess. */
    @Test
    void largeBodiesStopTheGuessing() {
        String body = "{\"type\": \"paid\", \"auftragId\": \"large-%d\", \"other\": \"" + "x".repeat(300_000) + "\"}";
        firstOutcome(lab.publish(channel("large"), body.formatted(1)));
        GUESSES.set(0);

        firstOutcome(lab.publish("large", body.formatted(2)));

        assertThat(GUESSES).hasValue(0);
    }

    @Test
    void aSearchThatHangsIsReportedAsRunning() throws SQLException {
        pay(channel("hanging"), "hanging-1");
        String instance = lab.startOrder("order", "hanging-2");
        String message;
        try (Connection other = lab.database.source().getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("lock table ACT_RU_EVENT_SUBSCR");
            message = publish("hanging", "paid", "hanging-2");

            Lab.eventually(
                    "the mark", () -> lab.inbox.rows("REASON_ = 'IN_WORK'").size() == 1);
            other.rollback();
        }

        lab.inbox.messageInState(message, "DONE");
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void theProcessKeepsTheSessionsStatementTimeout() {
        lab.node.deployProcess(
                Models.chain("timed", Models.catchEvent("wait", "paid"), Models.service("step", "read")));
        pay(channel("timed"), "timed-1");
        lab.startOrder("timed", "timed-2");
        GUESSES.set(0);

        lab.inbox.messageInState(publish("timed", "paid", "timed-2"), "DONE");

        assertThat(GUESSES).hasPositiveValue();
        assertThat(TIMEOUT_OF_STEP).hasValue("0");
    }

    @Test
    void aFailedSearchIsRecordedOnItsMessage() {
        pay(channel("failing"), "failing-1");
        String instance = lab.startOrder("order", "failing-2");
        InboxTable.Row row;
        lab.database.update("alter table ACT_RU_EVENT_SUBSCR rename column SCOPE_TYPE_ to AWAY_");
        try {
            row = firstOutcome(publish("failing", "paid", "failing-2"));
        } finally {
            lab.database.update("alter table ACT_RU_EVENT_SUBSCR rename column AWAY_ to SCOPE_TYPE_");
        }

        assertThat(row.reason()).isEqualTo("INFRASTRUCTURE_FAILED");
        lab.done(row);
        assertThat(lab.tasks(instance)).isOne();
    }

    private static String channel(String key) {
        lab.channel(key, "{}", BY_TYPE);
        return key;
    }

    private static InboxTable.Row firstOutcome(String message) {
        String decided = "MESSAGE_ID_ = '" + message + "' and (REASON_ <> 'IN_WORK' or STATE_ = 'DONE')";
        Lab.eventually("an outcome", () -> !lab.inbox.rows(decided).isEmpty());
        return lab.inbox.rows(decided).get(0);
    }
}
