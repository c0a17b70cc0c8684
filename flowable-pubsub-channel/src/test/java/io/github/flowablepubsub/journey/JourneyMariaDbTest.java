package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class JourneyMariaDbTest extends JourneyContract {

    JourneyMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
