package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
class EndedInstanceMySqlTest extends EndedInstanceContract {

    EndedInstanceMySqlTest() {
        super(TestDatabase.MARIADB, HistoryLevel.AUDIT);
    }
}
