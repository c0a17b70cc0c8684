package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class TimerHoldH2Test extends TimerHoldContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
