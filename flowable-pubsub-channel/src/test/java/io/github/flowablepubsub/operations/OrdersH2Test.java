package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;

class OrdersH2Test extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
