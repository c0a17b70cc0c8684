package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class TestInboxH2Test extends TestInboxContract {

    TestInboxH2Test() {
        super(TestDatabase.H2);
    }
}
