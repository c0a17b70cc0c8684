package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class StatisticsMariaDbTest extends StatisticsContract {

    StatisticsMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
