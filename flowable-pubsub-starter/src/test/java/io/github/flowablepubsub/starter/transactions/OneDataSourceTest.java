package io.github.flowablepubsub.starter.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.spring.SpringTransactionContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An ordinary app keeps Flowable's own handling of transactions. */
@Tag("extended")
class OneDataSourceTest extends CommandsContract {
    OneDataSourceTest() {
        super(TestDatabase.POSTGRES, Setup.ONE_DATA_SOURCE);
    }

    @Test
    void aCommandThatReadsNothingMakesNoCall() {
        Thread caller = Thread.currentThread();
        List<String> calls = new ArrayList<>();

        shop.inTransaction(() -> {
            shop.interceptor = call -> {
                if (Thread.currentThread().equals(caller)) {
                    calls.add(call.sql());
                }
            };
            engines().forEach(engine -> engine.getCommandExecutor().execute(command -> {
                assertThat(Context.getTransactionContext()).isExactlyInstanceOf(SpringTransactionContext.class);
                return assertThat(command.getSessions()).doesNotContainKey(DbSqlSession.class);
            }));
            assertThat(calls).isEmpty();
        });
    }
}
