package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class TimelinePostgresTest extends TimelineContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
