package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class RepairBatchH2Test extends RepairBatchContract {
    RepairBatchH2Test() {
        super(TestDatabase.H2);
    }
}
