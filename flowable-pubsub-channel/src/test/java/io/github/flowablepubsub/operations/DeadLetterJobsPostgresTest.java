package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;

class DeadLetterJobsPostgresTest extends DeadLetterJobsContract {

    DeadLetterJobsPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
