package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flowable.common.engine.api.query.Query;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests who is blamed for a statement timeout or an exhausted heap. The channel gives up at the process's first failure. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("rejection-is-an-outcome")
class ExceededLimitsTest {

    private static final class RetryForEver extends SQLTimeoutException {
        private static final long serialVersionUID = 1L;
    }

    private final StatementHook statements = new StatementHook();
    private final AtomicInteger orders = new AtomicInteger();
    private volatile Executable step = () -> {};

    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(),
            Map.of("work", (JavaDelegate) execution -> runStep()),
            settings -> settings.setFailureClassifier(
                    failure -> Causes.include(failure, RetryForEver.class) ? FailureKind.INFRASTRUCTURE : null));

    private String instance;
    private String message;

    @BeforeAll
    void start() {
        lab.channel(
                "orders",
                "{\"retry\": {\"initialDelay\": \"PT0.01S\", \"maxDelay\": \"PT0.02S\", \"giveUpAfter\": \"PT0S\"}}");
        lab.node.deployProcess(Models.chain(
                "working",
                Models.catchEvent("wait", "orderCompleted"),
                Models.service("step", "work"),
                Models.userTask("afterwards")));
        lab.node
                .engine
                .getManagementService()
                .executeCommand(command -> command.getSession(DbSqlSession.class))
                .getSqlSession()
                .getConfiguration()
                .addInterceptor(statements);
    }

    @AfterEach
    void heal() {
        step = () -> {};
        statements.end();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    Stream<Named<Executable>> faultsOfTheStep() {
        return Stream.of(
                Named.of("its statement times out", () -> sql("set local statement_timeout = 20; select pg_sleep(60)")),
                Named.of("its query of Flowable times out", () -> {
                    timeOut("from act_hi_procinst", "business_key_");
                    Query<?, ?> query = lab.node
                            .engine
                            .getHistoryService()
                            .createHistoricProcessInstanceQuery()
                            .processInstanceBusinessKey("slow");
                    // As an expression calls it. A direct call would come from the plugin's package.
                    Query.class.getMethod("count").invoke(query);
                }),
                Named.of("it asks for too much memory", () -> assertThat(new long[Integer.MAX_VALUE - 8])
                        .isNotEmpty()),
                throwing(new SQLException("temp_file_limit", "53400")),
                throwing(new SQLException("max_statement_time", "70100", 1969)),
                throwing(new SQLException("max_execution_time", "HY000", 3024)),
                throwing(new SQLTimeoutException("cancelled by the driver")));
    }

    @ParameterizedTest
    @MethodSource("faultsOfTheStep")
    void aStepThatKeepsExceedingALimitParksItsMessage_whichARetryDelivers(Executable fault) {
        InboxTable.Row row = afterSeveralAttempts(fault);

        assertThat(row.state()).isEqualTo("PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("Given up", "at activity step");
        assertThat(lab.tasks(instance)).isZero();

        heal();
        var inbox = lab.node.pubsub.inbox();
        inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "erika");
        assertDelivered();
    }

    Stream<Named<Executable>> faultsOfOthers() {
        return Stream.of(
                Named.of("the plugin's update times out", () -> timeOut("update", "state_ = 'done', attempts_")),
                Named.of("the plugin's statement times out within the step", () -> {
                    timeOut("flw_pubsub_lane", "created_at_", "update");
                    InboxSession session = InboxSession.of(Context.getCommandContext());
                    session.restartBackoff(
                            session.operators().message(row().id()).lane());
                }),
                Named.of("Flowable's write times out", () -> timeOut("insert into act_ru_task")),
                throwing(new SQLException("lock_timeout", "55P03")),
                throwing(new SQLTimeoutException("H2's lock timeout", "HYT00", 50200)),
                throwing(new SQLTimeoutException("no connection", "08001")),
                throwing(new SQLException("the server's disk is full", "53100")),
                throwing(new OutOfMemoryError("Metaspace")),
                throwing(new OutOfMemoryError("unable to create native thread")),
                throwing(new RetryForEver()));
    }

    @ParameterizedTest
    @MethodSource("faultsOfOthers")
    void aFaultOfTheDatabaseOrTheNodeParksNothing(Executable fault) {
        InboxTable.Row row = afterSeveralAttempts(fault);

        assertThat(row.state()).isEqualTo("OPEN");
        assertThat(row.reason()).isEqualTo("INFRASTRUCTURE_FAILED");

        heal();
        assertDelivered();
    }

    /** Other work may have filled the heap. */
    @Test
    void oneExhaustedHeapParksNothing() {
        InboxTable.Row row = afterSeveralAttempts(() -> {
            heal();
            throw new OutOfMemoryError("Java heap space");
        });

        assertThat(row.state()).isEqualTo("DONE");
        assertDelivered();
    }

    @Test
    void aStepThatTimesOutWithTheWholeDatabaseParksNothing() {
        AtomicInteger outages = new AtomicInteger();
        InboxTable.Row row = afterSeveralAttempts(() -> {
            if (outages.incrementAndGet() <= 3) {
                Thread worker = Thread.currentThread();
                // The database is back once the worker has tried in vain to record the failure.
                statements.begin(StatementHook.Fault.TIMES_OUT, sql -> {
                    if (Thread.currentThread().equals(worker)) {
                        statements.end();
                    }
                    return true;
                });
                throw new SQLTimeoutException("canceling statement due to statement timeout", "57014");
            }
        });

        assertThat(row.state()).isEqualTo("DONE");
        assertDelivered();
    }

    private InboxTable.Row afterSeveralAttempts(Executable fault) {
        step = fault;
        String order = "order" + orders.incrementAndGet();
        instance = lab.startOrder("working", order);
        message = lab.publish("orders", Models.completion(order, 1));
        String settled = "MESSAGE_ID_ = '%s' and (STATE_ <> 'OPEN' or ATTEMPTS_ > 3 and REASON_ <> 'IN_WORK')";
        return await().until(() -> lab.inbox.rows(settled.formatted(message)), rows -> !rows.isEmpty())
                .get(0);
    }

    private InboxTable.Row row() {
        return lab.inbox
                .rows("CORRELATION_KEY_ like '%order" + orders.get() + "%'")
                .get(0);
    }

    private void assertDelivered() {
        lab.inbox.messageInState(message, "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    private void timeOut(String... parts) {
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> Stream.of(parts)
                .allMatch(sql.toLowerCase(Locale.ROOT).replaceAll("\\s+", " ")::contains));
    }

    private static Named<Executable> throwing(Throwable failure) {
        return Named.of(failure.toString(), () -> {
            throw failure;
        });
    }

    private void runStep() {
        try {
            step.execute();
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static void sql(String sql) throws SQLException {
        DbSqlSession session = Context.getCommandContext().getSession(DbSqlSession.class);
        try (Statement statement = session.getSqlSession().getConnection().createStatement()) {
            statement.execute(sql);
        }
    }
}
