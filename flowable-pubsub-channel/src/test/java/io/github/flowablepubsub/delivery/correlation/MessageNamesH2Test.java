package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MessageNamesH2Test extends MessageNamesContract {

    MessageNamesH2Test() {
        super(TestDatabase.H2);
    }
}
