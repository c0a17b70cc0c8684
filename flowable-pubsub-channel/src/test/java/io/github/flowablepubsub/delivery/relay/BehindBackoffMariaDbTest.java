package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class BehindBackoffMariaDbTest extends BehindBackoffContract {
    BehindBackoffMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
