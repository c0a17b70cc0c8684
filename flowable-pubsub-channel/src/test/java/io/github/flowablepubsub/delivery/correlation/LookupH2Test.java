package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LookupH2Test extends LookupContract {

    LookupH2Test() {
        super(TestDatabase.H2);
    }
}
