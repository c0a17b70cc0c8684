package io.github.flowablepubsub.starter.transactions;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class PrimarysManagerPostgresTest extends PrimarysManagerContract {
    PrimarysManagerPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
