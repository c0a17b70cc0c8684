package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class MessagePostgresTest extends MessageContract {

    MessagePostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
