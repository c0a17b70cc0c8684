package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.testdb.TestDatabase;

class ForgottenLocksH2Test extends ForgottenLocksContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
