package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.testdb.TestDatabase;

class OrdersH2Test extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
