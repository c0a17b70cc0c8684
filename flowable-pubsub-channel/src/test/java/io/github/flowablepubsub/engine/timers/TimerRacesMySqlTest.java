package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
@Tag("spring-boot")
class TimerRacesMySqlTest extends TimerRacesContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
