package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class TimerRacesH2Test extends TimerRacesContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
