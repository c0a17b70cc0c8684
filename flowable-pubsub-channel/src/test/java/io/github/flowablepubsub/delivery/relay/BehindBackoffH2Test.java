package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class BehindBackoffH2Test extends BehindBackoffContract {
    BehindBackoffH2Test() {
        super(TestDatabase.H2);
    }
}
