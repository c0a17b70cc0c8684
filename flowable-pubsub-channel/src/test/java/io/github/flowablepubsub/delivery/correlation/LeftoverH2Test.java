package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class LeftoverH2Test extends LeftoverContract {

    LeftoverH2Test() {
        super(TestDatabase.H2);
    }
}
