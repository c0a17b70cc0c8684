package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class EndedInstanceWithoutHistoryTest extends EndedInstanceContract {

    EndedInstanceWithoutHistoryTest() {
        super(TestDatabase.H2, HistoryLevel.NONE);
    }
}
