package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.store.GrownTables.CHANNEL;
import static io.github.flowablepubsub.store.GrownTables.EVENT;
import static io.github.flowablepubsub.store.GrownTables.INSTANCES;
import static io.github.flowablepubsub.store.GrownTables.MESSAGE;
import static io.github.flowablepubsub.store.GrownTables.PROCESS;
import static io.github.flowablepubsub.store.GrownTables.TENANTS;
import static io.github.flowablepubsub.store.GrownTables.VARIABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ibatis.session.SqlSession;
import org.assertj.core.api.SoftAssertions;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the rows that statements read in the {@link GrownTables} of a large application, first without and then with
 * the indexes of the deployment guide.
 */
@Tag("flat-cost")
abstract class GrownTablesContract {

    /** The most rows that a statement may read to find one. MariaDB also counts those of its statistics tables. */
    private static final int FEW = 100;

    /** The length of a list from which MySQL and MariaDB estimate its rows by the statistics. */
    private static final int LIST = 200;

    /** With one event wait in so many, the correlation hash is null in nearly all subscriptions. */
    static final int RARELY = 50;

    private static final int PAGE = 100;
    private static final List<String> NAMES = List.of(VARIABLE);

    /** A statement with the check of its result, and the most rows that it may read. */
    record Query(String name, int maxRows, Consumer<SqlSession> run) {}

    final Database database;
    private final InboxFixture fixture;
    final SoftAssertions softly = new SoftAssertions();

    GrownTablesContract(Database database) {
        this.database = database;
        this.fixture = new InboxFixture(database);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    @Tag("extended")
    void withTheIndexesADeliveryReadsNoUnrelatedWaitsOrVariables() {
        GrownTables.fill(database, 2);
        GrownTables.analyze(database);
        for (Query query : searches()) {
            softly.assertThat(rowsRead(query))
                    .as("%s without the indexes", query.name())
                    .isGreaterThanOrEqualTo(INSTANCES / 2);
        }

        addIndexes();

        assertCheap(searches(), "with the indexes");
        softly.assertAll();
    }

    /** Measures twice, because a further index can also tempt the planner into a worse plan. */
    @Test
    void listsAndPagesScanNoTable() {
        GrownTables.fill(database, RARELY);
        GrownTables.analyze(database);
        List<Query> queries =
                Stream.of(lists(), pages(), singleRows()).flatMap(List::stream).toList();

        assertCheap(queries, "without the indexes");
        addIndexes();
        assertCheap(queries, "with the indexes");
        softly.assertAll();
    }

    private void addIndexes() {
        String dialect = database.kind() == TestDatabase.MARIADB ? "mysql" : "postgres";
        database.update(Manual.block("docs/deployment.md", "sql: subscription index, " + dialect));
        database.update(Manual.block("docs/deployment.md", "sql: variable index, " + dialect));
    }

    /** Returns the searches that need the indexes. For an event with a tenant, the plugin uses Flowable's query. */
    private static List<Query> searches() {
        List<String> hash = List.of(GrownTables.hash(0));
        String order = GrownTables.orderId(1);
        return List.of(
                query(
                        "subscriptions",
                        FEW,
                        1,
                        sql -> sql.selectList(
                                EngineMapper.class.getName() + ".subscriptions",
                                Map.of("event", EVENT, "scopeType", "cmmn", "many", hash))),
                query("Flowable's query", FEW, 1, sql -> CommandContextUtil.getProcessEngineConfiguration()
                        .getRuntimeService()
                        .createEventSubscriptionQuery()
                        .eventType(EVENT)
                        .scopeType("bpmn")
                        .or()
                        .withoutConfiguration()
                        .configurations(hash)
                        .endOr()
                        .list()),
                query("receivers", FEW, 1, sql -> engine(sql)
                        .receivers(MESSAGE, PROCESS, VARIABLE, VariableValue.of(order), null, null)),
                query("withVariable", FEW, 1, sql -> instances(sql).withVariable(NAMES, order, FEW)));
    }

    private static List<Query> lists() {
        List<String> ids =
                IntStream.range(0, LIST).mapToObj(GrownTables::instance).toList();
        List<String> hashes =
                IntStream.range(0, LIST).mapToObj(GrownTables::hash).toList();
        Instant later = Instant.now().plus(Duration.ofDays(2));
        List<Cutoff> all = List.of(new Cutoff(Set.of(EVENT), Set.of("wait"), null, later, null));
        int max = 10 * LIST;
        return List.of(
                query("variableTexts", max, LIST, sql -> instances(sql).variableTexts(ids, NAMES, INSTANCES)),
                query("subscribedConfigurations", max, LIST / RARELY, sql -> instances(sql)
                        .subscribedConfigurations(hashes)),
                query("waitsWith", max, LIST / RARELY, sql -> instances(sql).waitsWith(all, hashes, false, LIST)),
                query("shared", max, 0, sql -> engine(sql).shared(EVENT, hashes)),
                query("subscribed", max, LIST, sql -> engine(sql).subscribed(ids)));
    }

    /** Returns the statements that scan the BPMN message subscriptions, for a page in the middle of the table. */
    static List<Query> pages() {
        String after = GrownTables.subscription(INSTANCES / 2);
        int eventWaits = PAGE / (RARELY - 1);
        String end = GrownTables.subscription(INSTANCES / 2 + PAGE + eventWaits);
        int max = 20 * PAGE;
        return List.of(
                new Query("messagePageEnd", max, sql -> assertThat(engine(sql).messagePageEnd(after, PAGE))
                        .isEqualTo(end)),
                query("variablesWithin", max, PAGE, sql -> engine(sql).variablesWithin(after, end, NAMES)),
                query("businessKeysWithin", max, PAGE, sql -> engine(sql).businessKeysWithin(after, end)),
                query("startsWithin", max, 0, sql -> engine(sql).startsWithin(after, end)));
    }

    private static List<Query> singleRows() {
        var ofTwoInstances = new OrderMapper.Search(
                List.of(GrownTables.instance(0), GrownTables.instance(1)),
                List.of("case"),
                List.of(),
                InboxFixture.NOON,
                0,
                List.of(OlderMessage.Kind.OPEN, OlderMessage.Kind.NO_MATCH),
                List.of());
        List<ChannelId> channels =
                TENANTS.stream().map(tenant -> new ChannelId(CHANNEL, tenant)).toList();
        return List.of(
                new Query("nextTenant", FEW, sql -> assertThat(
                                sql.getMapper(OperatorMapper.class).channels(FEW))
                        .containsExactlyElementsOf(channels)),
                query("receiversByBusinessKey", FEW, 1, sql -> engine(sql)
                        .receiversByBusinessKey(MESSAGE, PROCESS, GrownTables.instance(1), null)),
                query("older", 2 * FEW, 0, sql -> sql.getMapper(OrderMapper.class)
                        .older(ofTwoInstances, NAMES, true, null, List.of())),
                query("starts", FEW, 0, sql -> engine(sql).starts(MESSAGE, PROCESS, null)));
    }

    private static Query query(String name, int maxRows, int results, Function<SqlSession, List<?>> statement) {
        return new Query(
                name, maxRows, sql -> assertThat(statement.apply(sql)).as(name).hasSize(results));
    }

    private static EngineMapper engine(SqlSession sql) {
        return sql.getMapper(EngineMapper.class);
    }

    private static InstanceMapper instances(SqlSession sql) {
        return sql.getMapper(InstanceMapper.class);
    }

    void assertCheap(List<Query> queries, String when) {
        for (Query query : queries) {
            softly.assertThat(rowsRead(query)).as("%s %s", query.name(), when).isLessThanOrEqualTo(query.maxRows());
        }
    }

    private long rowsRead(Query query) {
        return fixture.call(session -> {
            SqlSession sql = Objects.requireNonNull(Context.getCommandContext())
                    .getSession(DbSqlSession.class)
                    .getSqlSession();
            Connection connection = sql.getConnection();
            try (Statement settings = connection.createStatement()) {
                // The counters miss what the storage engine rejects by itself, and what parallel workers read.
                settings.execute(
                        database.kind() == TestDatabase.MARIADB
                                ? "set optimizer_switch = 'index_condition_pushdown=off'"
                                : "set local max_parallel_workers_per_gather = 0");
                long before = StatementCost.rowsRead(database.kind(), connection);
                query.run().accept(sql);
                return StatementCost.rowsRead(database.kind(), connection) - before;
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
