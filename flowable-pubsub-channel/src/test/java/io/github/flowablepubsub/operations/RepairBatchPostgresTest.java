package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class RepairBatchPostgresTest extends RepairBatchContract {
    RepairBatchPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
