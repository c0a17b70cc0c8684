package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class InterleavingsH2Test extends InterleavingsContract {

    InterleavingsH2Test() {
        super(TestDatabase.H2);
    }
}
