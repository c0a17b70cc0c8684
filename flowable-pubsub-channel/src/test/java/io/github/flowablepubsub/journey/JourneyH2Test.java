package io.github.flowablepubsub.journey;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class JourneyH2Test extends JourneyContract {

    JourneyH2Test() {
        super(TestDatabase.H2);
    }
}
