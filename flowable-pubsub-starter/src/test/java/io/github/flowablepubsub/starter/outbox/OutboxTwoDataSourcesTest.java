package io.github.flowablepubsub.starter.outbox;

import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;

/** The transaction manager serves the app's database, and the engine has another. */
class OutboxTwoDataSourcesTest extends OutboxContract {
    @Override
    Database appDatabase(Database engine) {
        return TestDatabase.POSTGRES.create();
    }
}
