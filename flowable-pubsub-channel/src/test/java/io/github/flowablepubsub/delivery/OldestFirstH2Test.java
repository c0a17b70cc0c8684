package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class OldestFirstH2Test extends OldestFirstContract {
    OldestFirstH2Test() {
        super(TestDatabase.H2);
    }
}
