package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class SuspectedCopyH2Test extends SuspectedCopyContract {

    SuspectedCopyH2Test() {
        super(TestDatabase.H2);
    }
}
