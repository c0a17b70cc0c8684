package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class TimelineMariaDbTest extends TimelineContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
