package io.github.flowablepubsub.store.schema;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the minimum-version check. H2 can stand in for the server, because the check only calls {@code version()}. */
@Tag("extended")
class MinimumDatabaseTest {

    @Test
    void mySql5IsRefusedWithTheMinimumVersion() {
        assertThatThrownBy(() -> check("5.7.44-log")).hasMessageContaining("MySQL 8.0 or later, but found 5.7.44");
    }

    @ParameterizedTest
    @ValueSource(strings = {"8.0.33", "11.4.5-MariaDB", "5.5.5-11.4.5-MariaDB"})
    void mySql8AndMariaDb11AreAccepted(String version) {
        assertThatCode(() -> check(version)).doesNotThrowAnyException();
    }

    private static void check(String version) throws SQLException {
        try (Connection server = DriverManager.getConnection("jdbc:h2:mem:");
                Statement statement = server.createStatement()) {
            statement.execute("create alias version as 'String version() { return \"" + version + "\"; }'");
            MinimumDatabase.check("mysql", server);
        }
    }
}
