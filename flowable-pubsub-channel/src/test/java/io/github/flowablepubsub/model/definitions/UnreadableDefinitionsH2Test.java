package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class UnreadableDefinitionsH2Test extends UnreadableDefinitionsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
