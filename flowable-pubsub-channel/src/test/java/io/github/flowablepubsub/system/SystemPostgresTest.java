package io.github.flowablepubsub.system;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

/** The system test with pipelined deliveries, which only PostgreSQL has. */
@Tag("slow")
@Tag("spring-boot")
class SystemPostgresTest extends SystemTest {

    @Override
    TestDatabase database() {
        return TestDatabase.POSTGRES;
    }

    @Override
    int defaultHistories() {
        return 4;
    }
}
