package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;

class TestInboxH2Test extends TestInboxContract {

    TestInboxH2Test() {
        super(TestDatabase.H2);
    }
}
