package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("once") // on one Flowable line, see .ci/run
class InboxPostgres18Test extends InboxContract {

    InboxPostgres18Test() {
        super(TestDatabase.POSTGRES);
    }
}
