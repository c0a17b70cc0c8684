package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.testdb.TestDatabase;

class InboxH2Test extends InboxContract {

    InboxH2Test() {
        super(TestDatabase.H2);
    }
}
