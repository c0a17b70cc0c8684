package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class LatestDefinitionsMariaDbTest extends LatestDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
