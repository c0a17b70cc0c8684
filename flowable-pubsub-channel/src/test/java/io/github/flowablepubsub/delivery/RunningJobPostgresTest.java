package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class RunningJobPostgresTest extends RunningJobContract {
    RunningJobPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
