package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LookupPostgresTest extends LookupContract {

    LookupPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
