package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class AwaitedAtPostgresTest extends AwaitedAtContract {

    AwaitedAtPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
