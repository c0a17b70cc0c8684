package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class LeftoverPostgresTest extends LeftoverContract {

    LeftoverPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
