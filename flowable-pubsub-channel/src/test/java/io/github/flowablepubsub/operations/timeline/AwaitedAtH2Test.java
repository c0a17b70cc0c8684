package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class AwaitedAtH2Test extends AwaitedAtContract {

    AwaitedAtH2Test() {
        super(TestDatabase.H2);
    }
}
