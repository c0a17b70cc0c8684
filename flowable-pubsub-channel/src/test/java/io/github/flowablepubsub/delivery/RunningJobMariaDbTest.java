package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class RunningJobMariaDbTest extends RunningJobContract {
    RunningJobMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
