package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("once") // on one Flowable line, see .ci/run
class PlanPostgres18Test extends PlanContract {

    PlanPostgres18Test() {
        super(TestDatabase.POSTGRES);
    }
}
