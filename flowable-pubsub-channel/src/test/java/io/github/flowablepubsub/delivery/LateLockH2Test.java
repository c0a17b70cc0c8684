package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LateLockH2Test extends LateLockContract {
    LateLockH2Test() {
        super(TestDatabase.H2);
    }
}
