package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class UnreadableDefinitionsPostgresTest extends UnreadableDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
