package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class DeadLetterJobsMariaDbTest extends DeadLetterJobsContract {

    DeadLetterJobsMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
