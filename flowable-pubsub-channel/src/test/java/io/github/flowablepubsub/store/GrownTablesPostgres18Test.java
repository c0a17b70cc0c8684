package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;

class GrownTablesPostgres18Test extends GrownTablesContract {

    GrownTablesPostgres18Test() {
        super(TestDatabase.POSTGRES.create());
    }
}
