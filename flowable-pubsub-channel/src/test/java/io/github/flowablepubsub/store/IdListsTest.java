package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** PostgreSQL looks up a page of row ids, also in a table that it would rather scan. */
@Tag("flat-cost")
class IdListsTest {

    private static final List<Long> PAGE =
            LongStream.rangeClosed(1, 100).boxed().toList();

    @Test
    void aBulkOperationReadsOnlyItsPage() {
        Database database = TestDatabase.POSTGRES.create();
        try (InboxFixture fixture = new InboxFixture(database)) {
            database.update(
                    """
                    insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, ORDER_KEY_, STATE_, BODY_HASH_, ATTRIBUTES_,
                        PUBLISHED_AT_, RECEIVED_AT_)
                    select 'orders', g, g, 'PARKED', '', '{}', now(), now() from generate_series(1, 5000) g
                    """);
            List<ToIntFunction<InboxSession>> statements = List.of(
                    session -> session.operators()
                            .among(InboxFilter.UNFINISHED, PAGE)
                            .size(),
                    session -> session.operators().messages(PAGE).size(),
                    session -> session.inbox().lock(MessageState.PARKED, PAGE).size(),
                    session -> session.cleanup().remove(PAGE));

            assertThat(statements.stream()
                            .map(each -> fixture.call(session -> {
                                long before = rowsRead();
                                assertThat(each.applyAsInt(session)).isEqualTo(PAGE.size());
                                return rowsRead() - before;
                            })))
                    .allSatisfy(rows -> assertThat(rows).isBetween(100L, 500L));
        }
    }

    private static long rowsRead() {
        try {
            return StatementCost.rowsRead(
                    TestDatabase.POSTGRES,
                    CommandContextUtil.getDbSqlSession().getSqlSession().getConnection());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
