package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;

class OldestFirstH2Test extends OldestFirstContract {
    OldestFirstH2Test() {
        super(TestDatabase.H2);
    }
}
