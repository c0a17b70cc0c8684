package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("once") // on one Flowable line, see .ci/run
@Tag("extended")
class MessageMariaDbTest extends MessageContract {

    MessageMariaDbTest() {
        super(TestDatabase.MARIADB);
    }
}
