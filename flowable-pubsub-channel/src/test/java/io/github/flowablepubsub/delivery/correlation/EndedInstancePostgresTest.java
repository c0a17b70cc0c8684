package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.flowable.common.engine.impl.history.HistoryLevel;

class EndedInstancePostgresTest extends EndedInstanceContract {

    EndedInstancePostgresTest() {
        super(TestDatabase.POSTGRES, HistoryLevel.AUDIT);
    }
}
