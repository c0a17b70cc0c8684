package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class RepairBatchMariaDbTest extends RepairBatchContract {
    RepairBatchMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
