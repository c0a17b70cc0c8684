package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class PlanMariaDbTest extends PlanContract {

    PlanMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
