package io.github.flowablepubsub.testkit;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class TestInboxMariaDbTest extends TestInboxContract {

    TestInboxMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
