package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * No statement on the delivery path reads more rows in a large channel than in a small one, although the database's
 * statistics have never seen that channel. PostgreSQL runs each statement with a custom and with a generic plan.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("flat-cost")
abstract class StatisticsContract {

    /** The number of rows of each {@code Backlog.Kind} while the channel is small. */
    private static final int FEW = PathStatements.BATCH;

    private static final int MANY = 1500;

    /**
     * The allowed growth in rows read. A different query plan adds a few rows; a table scan adds at least {@link
     * #MANY}.
     */
    private static final int GROWTH = 100;

    private static final List<String> TABLES = List.of(
            "FLW_PUBSUB_INBOX",
            "FLW_PUBSUB_LANE",
            "FLW_PUBSUB_DEDUP",
            "FLW_PUBSUB_MATCH_KEY",
            "ACT_RU_EVENT_SUBSCR",
            "ACT_RU_VARIABLE",
            "ACT_RU_TIMER_JOB",
            "ACT_RU_DEADLETTER_JOB",
            "ACT_RU_EXECUTION");

    /**
     * The statements that wake waiting inbox rows whose receiver is a BPMN message event. These statements scan a whole
     * table until InnoDB notices that the table is no longer empty.
     */
    private static final Set<String> INNODB_SCANS = Set.of("awaited", "variablesWithin");

    private final Database database;
    private final InboxFixture fixture;
    private final boolean postgres;
    private final List<String> names = new ArrayList<>();
    private Map<String, String> afterEmpty = Map.of();
    private Map<String, String> besideBacklog = Map.of();
    private Map<String, String> besideFinished = Map.of();

    StatisticsContract(TestDatabase kind) {
        this.database = kind.create();
        this.fixture = new InboxFixture(database);
        this.postgres = kind != TestDatabase.MARIADB;
    }

    /** Measures one channel after the other. The rows of each channel stay in the tables for the next measurement. */
    @BeforeAll
    void measure() {
        for (String table : TABLES) {
            database.update(
                    "alter table " + table + (postgres ? " set (autovacuum_enabled = off)" : " stats_auto_recalc = 0"));
        }
        analyze();
        afterEmpty = growing(new Backlog(database, "first", 1_000_000));
        analyze();
        besideBacklog = growing(new Backlog(database, "second", 2_000_000));
        if (postgres) {
            database.update("update FLW_PUBSUB_INBOX set STATE_ = 'DONE', REASON_ = null, FINISHED_AT_ = now()");
            database.update("delete from FLW_PUBSUB_MATCH_KEY");
            database.update("vacuum");
            analyze();
            besideFinished = growing(new Backlog(database, "third", 3_000_000));
        }
    }

    @AfterAll
    void stop() {
        fixture.close();
    }

    @Test
    void statementCostsStayConstantWithStatisticsFromEmptyTables() {
        Map<String, String> growing = new LinkedHashMap<>(afterEmpty);
        if (!postgres) {
            growing.keySet().removeAll(INNODB_SCANS);
        }

        assertThat(growing).isEmpty();
    }

    @Test
    void statementCostsStayConstantWithStatisticsFromAnotherChannel() {
        assertThat(besideBacklog).as("the other channel has a backlog").isEmpty();
        assertThat(besideFinished).as("PostgreSQL's partial indexes look empty").isEmpty();
    }

    @Test
    void everyStatementOfInboxAndRetentionIsMeasured() {
        List<String> statements = Stream.of(
                        InboxMapper.class, OrderMapper.class, LeftoverMapper.class, CleanupMapper.class)
                .flatMap(mapper -> Stream.of(mapper.getMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(Method::getName)
                .filter(name -> postgres || !name.equals("lockLaneAndOldestOpen"))
                .filter(name -> !name.equals("unread")) // lists all reopened rows, once for each retry by SQL
                .toList();

        assertThat(statements).as("add the missing ones to PathStatements").isSubsetOf(names);
    }

    private void analyze() {
        String tables = String.join(", ", TABLES);
        database.run(postgres ? "analyze " + tables : "analyze table " + tables, statement -> statement.execute());
    }

    /**
     * Returns the names of the calls that read more rows after the backlog has grown, each mapped to its row counts
     * before and after.
     */
    private Map<String, String> growing(Backlog backlog) {
        backlog.growTo(FEW);
        Map<String, Long> few = rowsRead(backlog);
        backlog.growTo(MANY);
        Map<String, String> growing = new LinkedHashMap<>();
        rowsRead(backlog).forEach((call, rows) -> {
            if (rows > few.get(call) + GROWTH) {
                growing.put(call, few.get(call) + " -> " + rows);
            }
        });
        return growing;
    }

    private Map<String, Long> rowsRead(Backlog backlog) {
        Map<String, Long> rows = new LinkedHashMap<>();
        if (postgres) {
            rows.putAll(rowsRead(backlog, "", "set local plan_cache_mode = force_custom_plan"));
            // Discard cached plans first. A plan that was cached for small tables lasts until the next ANALYZE, however
            // the statement is written.
            rows.putAll(
                    rowsRead(backlog, ", generic", "discard plans; set local plan_cache_mode = force_generic_plan"));
        } else {
            // With index condition pushdown, the read counters would miss the index entries that the storage engine
            // rejects.
            rows.putAll(rowsRead(backlog, "", "set optimizer_switch = 'index_condition_pushdown=off'"));
        }
        return rows;
    }

    /** Runs each call of {@code PathStatements}, rolls it back, and returns the number of rows that each call read. */
    private Map<String, Long> rowsRead(Backlog backlog, String suffix, String setting) {
        return fixture.call(session -> {
            SqlSession sql = Objects.requireNonNull(Context.getCommandContext())
                    .getSession(DbSqlSession.class)
                    .getSqlSession();
            Connection connection = sql.getConnection();
            Map<String, Long> rows = new LinkedHashMap<>();
            try (Statement statement = connection.createStatement()) {
                statement.execute(setting);
                Map<String, Runnable> calls = PathStatements.of(sql, backlog);
                Savepoint start = connection.setSavepoint();
                long before = StatementCost.rowsRead(database.kind(), connection);
                for (Map.Entry<String, Runnable> call : calls.entrySet()) {
                    call.getValue().run();
                    connection.rollback(start);
                    long after = StatementCost.rowsRead(database.kind(), connection);
                    rows.put(call.getKey() + suffix, after - before);
                    names.add(call.getKey().replaceFirst(",.*", ""));
                    before = after;
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
            assertThat(rows.get("known" + suffix)).as("the counters work").isPositive();
            return rows;
        });
    }
}
