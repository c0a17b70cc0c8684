package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;

class JourneyPostgres18Test extends JourneyContract {

    JourneyPostgres18Test() {
        super(TestDatabase.POSTGRES);
    }
}
