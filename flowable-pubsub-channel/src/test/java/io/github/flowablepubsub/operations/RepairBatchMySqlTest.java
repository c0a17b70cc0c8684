package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
class RepairBatchMySqlTest extends RepairBatchContract {
    RepairBatchMySqlTest() {
        super(TestDatabase.MARIADB);
    }
}
