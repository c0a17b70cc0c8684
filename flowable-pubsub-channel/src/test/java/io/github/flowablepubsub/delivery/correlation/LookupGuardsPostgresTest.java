package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("spring-boot")
class LookupGuardsPostgresTest extends LookupGuardsContract {

    LookupGuardsPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
