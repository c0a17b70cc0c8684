package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("further-database")
class GrownTablesPostgres14Test extends GrownTablesContract {

    GrownTablesPostgres14Test() {
        super(TestDatabase.POSTGRES_14.create());
    }
}
