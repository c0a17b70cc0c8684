package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
class CopiedDatabaseMySqlTest extends CopiedDatabaseContract {

    @Override
    Database create() {
        return TestDatabase.MARIADB.create();
    }

    @Override
    Database copy(Database original) {
        return CopiedDatabaseMariaDbTest.underAnotherName(original);
    }
}
