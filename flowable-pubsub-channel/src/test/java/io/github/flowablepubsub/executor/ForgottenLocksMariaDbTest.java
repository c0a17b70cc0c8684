package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class ForgottenLocksMariaDbTest extends ForgottenLocksContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
