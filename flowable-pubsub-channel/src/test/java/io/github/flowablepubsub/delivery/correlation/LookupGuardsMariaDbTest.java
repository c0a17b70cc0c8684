package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class LookupGuardsMariaDbTest extends LookupGuardsContract {

    LookupGuardsMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
