package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class LookupPostgresTest extends LookupContract {

    LookupPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
