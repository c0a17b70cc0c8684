package io.github.flowablepubsub.starter.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The engine has a second data source and a transaction manager for it, which the app's methods don't use. */
@Tag("extended")
@Tag("slow")
class OwnManagerTest extends TwoDatabasesContract {
    OwnManagerTest() {
        super(TestDatabase.POSTGRES, Setup.OWN_MANAGER);
    }

    /** MySQL rolls back the whole transaction of a deadlock's victim. */
    @Test
    void theAppsTransactionFailsIfACaughtFailureHasUndoneEarlierCommands() {
        assertThatThrownBy(() -> shop.inTransaction(() -> {
                    shop.sql().update("insert into BOOKING values (?)", order);
                    shop.startProcess("checked", order);
                    assertThatThrownBy(this::loseTheTransaction).hasMessageContaining("deadlock");
                }))
                .hasMessageContaining("rolled back");

        assertThat(shop.instances(order)).isZero();
        assertThat(shop.bookings(order)).isZero();
    }

    private void loseTheTransaction() {
        processEngine().getCommandExecutor().execute(command -> {
            Connection connection =
                    command.getSession(DbSqlSession.class).getSqlSession().getConnection();
            try {
                connection.rollback();
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
            throw new IllegalStateException("deadlock");
        });
    }
}
