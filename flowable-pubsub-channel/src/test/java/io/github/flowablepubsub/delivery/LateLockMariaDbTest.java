package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
@Tag("spring-boot")
class LateLockMariaDbTest extends LateLockContract {
    LateLockMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
