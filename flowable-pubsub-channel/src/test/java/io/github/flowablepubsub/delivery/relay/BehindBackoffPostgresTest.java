package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("spring-boot")
@Tag("extended")
class BehindBackoffPostgresTest extends BehindBackoffContract {
    BehindBackoffPostgresTest() {
        super(TestDatabase.POSTGRES);
    }
}
