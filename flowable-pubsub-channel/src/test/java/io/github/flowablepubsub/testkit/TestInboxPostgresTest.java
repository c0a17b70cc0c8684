package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class TestInboxPostgresTest extends TestInboxContract {

    TestInboxPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
