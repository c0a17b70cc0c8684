package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;

class JourneyPostgres17Test extends JourneyContract {

    JourneyPostgres17Test() {
        super(TestDatabase.POSTGRES);
    }
}
