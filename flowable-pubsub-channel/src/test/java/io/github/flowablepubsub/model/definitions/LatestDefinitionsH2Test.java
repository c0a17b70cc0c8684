package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Test;

class LatestDefinitionsH2Test extends LatestDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }

    @Test
    void theEnginesTablePrefixApplies() {
        lab.database.update("create schema WITHOUT_TABLES");
        Database elsewhere = new Database(TestDatabase.H2, lab.database.url() + ";SCHEMA=WITHOUT_TABLES", false);

        try (Node node =
                Node.start(elsewhere, Node.settings(lab.server.endpoint()).setAutoStart(false), engine -> {
                    engine.setDatabaseTablePrefix("PUBLIC.");
                    engine.setTablePrefixIsSchema(true);
                    engine.setDatabaseSchemaUpdate("ignore");
                })) {
            for (Kind kind : new Kind[] {Kind.PROCESS, Kind.EVENT, Kind.CHANNEL}) {
                assertThat(LatestDefinitions.all(node.registry(), kind))
                        .isNotEmpty()
                        .isEqualTo(LatestDefinitions.all(lab.node.registry(), kind));
            }
        }
    }
}
