package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the cost of finding receivers in an application with many signal event subscriptions, which have no correlation
 * key.
 */
@Tag("flat-cost")
@Tag("extended")
class SubscriptionSearchTest {

    @Test
    void theReceiverSearchReadsNoMoreRowsThanFlowablesOwnQuery() {
        Database database = TestDatabase.POSTGRES.create();
        try (InboxFixture fixture = new InboxFixture(database)) {
            database.update("insert into ACT_RU_EVENT_SUBSCR (ID_, EVENT_TYPE_, CREATED_)"
                    + " select 's' || n, 'signal', now() from generate_series(1, 50000) n");
            database.update("insert into ACT_RU_EVENT_SUBSCR (ID_, EVENT_TYPE_, SCOPE_TYPE_, CONFIGURATION_, CREATED_)"
                    + " select 'e' || n, 'paid', 'bpmn', 'key' || n, now() from generate_series(1, 3) n");
            database.update("analyze ACT_RU_EVENT_SUBSCR");

            long flowables = rowsRead(fixture, sql -> assertThat(CommandContextUtil.getProcessEngineConfiguration()
                            .getRuntimeService()
                            .createEventSubscriptionQuery()
                            .eventType("paid")
                            .scopeType("bpmn")
                            .or()
                            .withoutConfiguration()
                            .configurations(List.of("key1"))
                            .endOr()
                            .list())
                    .hasSize(1));
            long ours = rowsRead(fixture, sql -> assertThat(sql.<Object>selectList(
                            EngineMapper.class.getName() + ".subscriptions",
                            Map.of("event", "paid", "scopeType", "bpmn", "many", List.of("key1"))))
                    .hasSize(1));

            assertThat(ours).isLessThanOrEqualTo(flowables).isLessThan(100);
        }
    }

    private static long rowsRead(InboxFixture fixture, Consumer<SqlSession> search) {
        return fixture.call(session -> {
            SqlSession sql =
                    Context.getCommandContext().getSession(DbSqlSession.class).getSqlSession();
            try {
                long before = StatementCost.rowsRead(TestDatabase.POSTGRES, sql.getConnection());
                search.accept(sql);
                return StatementCost.rowsRead(TestDatabase.POSTGRES, sql.getConnection()) - before;
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
