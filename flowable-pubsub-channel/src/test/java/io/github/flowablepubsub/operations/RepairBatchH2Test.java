package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;

class RepairBatchH2Test extends RepairBatchContract {
    RepairBatchH2Test() {
        super(TestDatabase.H2);
    }
}
