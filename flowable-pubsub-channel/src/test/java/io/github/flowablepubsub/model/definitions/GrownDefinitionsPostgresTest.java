package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class GrownDefinitionsPostgresTest extends GrownDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
