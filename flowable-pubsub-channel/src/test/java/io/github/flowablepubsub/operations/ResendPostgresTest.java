package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("spring-boot")
@Tag("extended")
class ResendPostgresTest extends ResendContract {
    ResendPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
