package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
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

    /** Two restores into new servers give a table the same OID. pg_upgrade keeps that too, but changes the version. */
    @Test
    void anotherServerMakesACopyDespiteTheSameOid_unlessItIsAnUpgrade() {
        Database database = create();
        fill(database, "payments-sub");

        database.update("update FLW_PUBSUB_RESOURCE set SERVER_ID_ = 1");
        try (Node copy = start(database, settings())) {
            assertThat(refusalOf(copy)).contains("seems to be a copy", "on server 1,", confirmation());
        }

        database.update("update FLW_PUBSUB_RESOURCE set SERVER_VERSION_ = 13");
        try (Node upgraded = start(database, settings())) {
            assertThat(refusalOf(upgraded)).isEmpty();
            eventually("the new server", () -> database.count("FLW_PUBSUB_RESOURCE", "SERVER_ID_ <> 1") == 2);
        }
    }

    @Test
    void aUserWhoMayNotReadTheServersIdStillOwnsTheDatabase() {
        Database database = TestDatabase.POSTGRES.create();
        fill(database, "payments-sub");
        String user = "app" + System.nanoTime();
        database.update(
                """
                create role %1$s;
                grant all on all tables in schema public to %1$s;
                grant all on all sequences in schema public to %1$s;
                revoke execute on function pg_control_system() from public"""
                        .formatted(user));

        var asUser = new Database(database.kind(), database.url() + "&options=-c%20role=" + user, false);
        try (Node node = start(asUser, settings())) {
            assertThat(refusalOf(node)).isEmpty();
            eventually("no server", () -> database.count("FLW_PUBSUB_RESOURCE", "SERVER_ID_ is null") == 2);
        }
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
