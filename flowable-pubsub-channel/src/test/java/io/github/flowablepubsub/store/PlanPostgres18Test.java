package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PlanPostgres18Test extends PlanContract {

    PlanPostgres18Test() {
        super(TestDatabase.POSTGRES);
    }
}
