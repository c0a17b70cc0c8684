package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;

class JourneyH2Test extends JourneyContract {

    JourneyH2Test() {
        super(TestDatabase.H2);
    }
}
