package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class GrownDefinitionsMariaDbTest extends GrownDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
