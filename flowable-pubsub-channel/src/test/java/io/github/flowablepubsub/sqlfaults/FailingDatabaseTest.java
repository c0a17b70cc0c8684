package io.github.flowablepubsub.sqlfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.sqlfaults.FailingDatabase.Call;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that an injected fault leaves its connection as a real one does on PostgreSQL. */
@Tag("extended")
class FailingDatabaseTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTimeoutAbortsOnlyAnOpenTransaction(boolean autoCommit) throws SQLException {
        FailingDatabase failing = new FailingDatabase();
        failing.begin(new Call("select 1", 1, false), new Fault(Fault.Cause.TIMEOUT, false));
        try (Connection real = TestDatabase.POSTGRES.create().pool().getConnection();
                Connection simulated =
                        failing.wrap(TestDatabase.H2.create().pool()).getConnection()) {
            real.setAutoCommit(autoCommit);
            simulated.setAutoCommit(autoCommit);

            assertThat(stateOf(real, "set local statement_timeout = 100; select pg_sleep(60)"))
                    .isEqualTo("57014");
            assertThat(stateOf(simulated, "select 1")).isEqualTo("57014");

            assertThat(Stream.of(real, simulated).map(connection -> stateOf(connection, "select 2")))
                    .containsOnly(autoCommit ? "00000" : "25P02");
        }
    }

    private static String stateOf(Connection connection, String sql) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.execute();
            return "00000";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }
}
