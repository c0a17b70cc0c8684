package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class DeadLetterJobsPostgresTest extends DeadLetterJobsContract {

    DeadLetterJobsPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
