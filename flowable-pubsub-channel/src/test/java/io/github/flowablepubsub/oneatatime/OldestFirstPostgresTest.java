package io.github.flowablepubsub.oneatatime;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("once")
class OldestFirstPostgresTest extends OldestFirstContract {
    OldestFirstPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
