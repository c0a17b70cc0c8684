package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class LookupGuardsH2Test extends LookupGuardsContract {

    LookupGuardsH2Test() {
        super(TestDatabase.H2);
    }
}
