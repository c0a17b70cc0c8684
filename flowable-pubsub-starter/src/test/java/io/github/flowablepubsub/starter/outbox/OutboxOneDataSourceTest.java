package io.github.flowablepubsub.starter.outbox;

import io.github.flowablepubsub.testdb.Database;

/** The app and the engine share their data source. */
class OutboxOneDataSourceTest extends OutboxContract {
    @Override
    Database appDatabase(Database engine) {
        return engine;
    }
}
