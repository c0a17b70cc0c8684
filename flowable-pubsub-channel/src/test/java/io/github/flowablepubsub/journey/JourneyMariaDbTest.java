package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;

class JourneyMariaDbTest extends JourneyContract {

    JourneyMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
