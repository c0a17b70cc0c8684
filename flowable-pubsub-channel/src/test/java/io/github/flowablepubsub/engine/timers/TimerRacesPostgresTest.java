package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("spring-boot")
class TimerRacesPostgresTest extends TimerRacesContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
