package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("spring-boot")
class ForgottenLocksPostgresTest extends ForgottenLocksContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
