package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;

class SuspectedCopyH2Test extends SuspectedCopyContract {

    SuspectedCopyH2Test() {
        super(TestDatabase.H2);
    }
}
