package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LookupGuardsH2Test extends LookupGuardsContract {

    LookupGuardsH2Test() {
        super(TestDatabase.H2);
    }
}
