package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("once")
class DoubleTokenPostgresTest extends DoubleTokenTest {

    @Override
    TestDatabase database() {
        return TestDatabase.POSTGRES;
    }
}
