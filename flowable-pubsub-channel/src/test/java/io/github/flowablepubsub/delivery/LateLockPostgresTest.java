package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("spring-boot")
class LateLockPostgresTest extends LateLockContract {
    LateLockPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
