package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("extended")
@Tag("further-database")
@Tag("spring-boot")
@ExtendWith(OnMySql.class)
class InstanceLockMySqlTest extends InstanceLockContract {

    InstanceLockMySqlTest() {
        super(TestDatabase.MARIADB);
    }
}
