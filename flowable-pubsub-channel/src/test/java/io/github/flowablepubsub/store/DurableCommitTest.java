package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records PostgreSQL's {@code synchronous_commit} at the commit of each message and each process instance. */
@Tag("extended")
@Tag("safe-before-ack")
class DurableCommitTest {

    @Test
    void messagesAreCommittedDurably_andTheAppsOwnCommitsStayAsynchronous() {
        try (LogLines log = new LogLines();
                Lab lab = start("off")) {
            book(lab, "afterStore");
            book(lab, "afterCorrelation");

            assertThat(settings(lab, "flw_pubsub_inbox")).containsExactly("on");
            assertThat(settings(lab, "act_hi_procinst")).containsExactly("off");
            assertThat(log.all()).noneMatch(line -> line.startsWith("WARN") && line.contains("synchronous_commit"));
        }
    }

    @Test
    void aDurableSettingIsLeftAlone_untilItIsSwitchedOffUnderTheRunningNode() {
        try (Lab lab = start("local")) {
            book(lab, "afterStore");
            assertThat(settings(lab, "flw_pubsub_inbox")).containsExactly("local");

            set(lab.database, "off");
            lab.database.strings("select pg_terminate_backend(pid) from pg_stat_activity"
                    + " where datname = current_database() and pid <> pg_backend_pid()");

            Lab.eventually("a durable commit", () -> {
                lab.complete("afterStore", "order " + System.nanoTime(), "WAITING");
                return settings(lab, "flw_pubsub_inbox").contains("on");
            });
        }
    }

    private static Lab start(String synchronousCommit) {
        Database database = TestDatabase.POSTGRES.create();
        set(database, synchronousCommit);
        Lab lab = Lab.start(database, Map.of());
        database.update(
                """
                create table COMMITS (TABLE_ text, SETTING_ text);
                create function record() returns trigger language plpgsql as $$ begin
                  insert into COMMITS values (TG_TABLE_NAME, current_setting('synchronous_commit')); return null;
                end $$;
                create constraint trigger AT_COMMIT after insert or update on FLW_PUBSUB_INBOX
                  initially deferred for each row execute function record();
                create constraint trigger AT_COMMIT after insert on ACT_HI_PROCINST
                  initially deferred for each row execute function record()""");
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("booked")));
        return lab;
    }

    private static void set(Database database, String synchronousCommit) {
        String name = database.strings("select current_database()").get(0);
        database.update("alter database " + name + " set synchronous_commit = " + synchronousCommit);
    }

    private static void book(Lab lab, String ack) {
        lab.channel(ack, "{\"ack\": \"" + ack + "\"}");
        String instance = lab.startOrder("order", ack);
        lab.complete(ack, ack, "DONE");
        lab.server.awaitEmpty(ack + "-sub", Duration.ofMinutes(1));
        assertThat(lab.tasks(instance)).isOne();
    }

    private static List<String> settings(Lab lab, String table) {
        return lab.database.strings("select distinct SETTING_ from COMMITS where TABLE_ = '" + table + "'");
    }
}
