package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MessagePostgresTest extends MessageContract {

    MessagePostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
