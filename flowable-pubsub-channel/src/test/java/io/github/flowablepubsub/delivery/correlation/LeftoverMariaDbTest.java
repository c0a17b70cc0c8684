package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class LeftoverMariaDbTest extends LeftoverContract {

    LeftoverMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
