package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class EndedInstanceMariaDbTest extends EndedInstanceContract {

    EndedInstanceMariaDbTest() {
        super(TestDatabase.MARIADB, HistoryLevel.AUDIT);
    }
}
