package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class MessagePostgresTest extends MessageContract {

    MessagePostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
