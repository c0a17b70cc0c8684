package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class CopiedDatabaseMariaDbTest extends CopiedDatabaseContract {

    @Override
    Database create() {
        return TestDatabase.MARIADB.create();
    }

    @Override
    Database copy(Database original) {
        return underAnotherName(original);
    }

    static Database underAnotherName(Database original) {
        Database copy = TestDatabase.MARIADB.create();
        String name = original.strings("select database()").get(0);
        for (String table : original.strings("show tables")) {
            copy.update("create table %1$s like %2$s.%1$s".formatted(table, name));
            copy.update("insert into %1$s select * from %2$s.%1$s".formatted(table, name));
        }
        return copy;
    }
}
