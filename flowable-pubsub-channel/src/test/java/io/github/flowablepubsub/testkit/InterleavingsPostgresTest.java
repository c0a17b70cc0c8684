package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class InterleavingsPostgresTest extends InterleavingsContract {

    InterleavingsPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
