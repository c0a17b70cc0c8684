package io.github.flowablepubsub.starter.transactions;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("extended")
@Tag("further-database")
@ExtendWith(OnMySql.class)
class PrimarysManagerMySqlTest extends PrimarysManagerContract {
    PrimarysManagerMySqlTest() {
        super(TestDatabase.MARIADB);
    }
}
