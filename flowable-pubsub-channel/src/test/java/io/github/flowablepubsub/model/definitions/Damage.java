package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.testdb.Database;
import java.nio.charset.StandardCharsets;

/** What can happen to a deployed file. A node notices it only if it has not loaded the file before. */
enum Damage {
    GARBLED,
    MISSING;

    void toProcessFile(Database database, String name) {
        apply(database, "ACT_GE_BYTEARRAY", "BYTES_", name);
    }

    void toCaseFile(Database database, String name) {
        apply(database, "ACT_CMMN_DEPLOYMENT_RESOURCE", "RESOURCE_BYTES_", name);
    }

    void toRegistryFile(Database database, String name) {
        apply(database, "FLW_EVENT_RESOURCE", "RESOURCE_BYTES_", name);
    }

    private void apply(Database database, String table, String column, String name) {
        String change = this == MISSING ? "delete from " + table : "update " + table + " set " + column + " = ?";
        int files = database.run(change + " where NAME_ = '" + name + "'", statement -> {
            if (this == GARBLED) {
                statement.setBytes(1, "<{ cut off".getBytes(StandardCharsets.UTF_8));
            }
            return statement.executeUpdate();
        });
        assertThat(files).as("damaged files").isPositive();
    }
}
