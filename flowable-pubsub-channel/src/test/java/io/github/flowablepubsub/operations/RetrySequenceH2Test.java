package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class RetrySequenceH2Test extends RetrySequenceContract {
    RetrySequenceH2Test() {
        super(TestDatabase.H2);
    }
}
