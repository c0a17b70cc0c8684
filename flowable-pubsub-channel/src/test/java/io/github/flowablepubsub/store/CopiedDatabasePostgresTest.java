package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CopiedDatabasePostgresTest extends CopiedDatabaseContract {

    @Override
    Database create() {
        return TestDatabase.POSTGRES.createHostile();
    }

    /** Does what restoring a dump under the same name does: it creates the table anew. */
    @Override
    Database copy(Database original) {
        original.update(
                """
                alter table FLW_PUBSUB_RESOURCE rename to DUMPED;
                create table FLW_PUBSUB_RESOURCE (like DUMPED including all);
                insert into FLW_PUBSUB_RESOURCE select * from DUMPED;
                drop table DUMPED""");
        return original;
    }

    @Test
    void rewritingTheTablesFilesMakesNoCopy() {
        Database database = create();
        fill(database, "payments-sub");

        database.update("vacuum full FLW_PUBSUB_RESOURCE");

        try (Node node = start(database, settings())) {
            assertThat(refusalOf(node)).isEmpty();
        }
    }
}
