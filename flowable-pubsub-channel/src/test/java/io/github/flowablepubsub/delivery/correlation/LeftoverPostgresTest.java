package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class LeftoverPostgresTest extends LeftoverContract {

    LeftoverPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
