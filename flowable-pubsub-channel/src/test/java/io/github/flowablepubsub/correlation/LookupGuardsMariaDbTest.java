package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LookupGuardsMariaDbTest extends LookupGuardsContract {

    LookupGuardsMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
