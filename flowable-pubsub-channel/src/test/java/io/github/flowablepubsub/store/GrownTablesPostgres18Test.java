package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class GrownTablesPostgres18Test extends GrownTablesContract {

    GrownTablesPostgres18Test() {
        super(TestDatabase.POSTGRES.create());
    }
}
