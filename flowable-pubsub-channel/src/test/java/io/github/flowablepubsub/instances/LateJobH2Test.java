package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.testdb.TestDatabase;

class LateJobH2Test extends LateJobContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
