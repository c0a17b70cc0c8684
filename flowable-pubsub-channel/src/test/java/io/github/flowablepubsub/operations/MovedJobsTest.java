package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests a script that moves all of Flowable's dead-letter jobs, without a look at their messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedJobsTest {

    private final List<Object> booked = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = order -> booked.add(order.getVariable("auftragId"));
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("book", book));
    private final Jobs jobs = new Jobs(lab);

    @BeforeAll
    void deploy() {
        lab.node.deployProcess(Models.definitions(
                "instalments",
                "<startEvent id='start'/>" + Models.catchEvent("wait") + Models.service("book", "book")
                        + Models.flow("start", "wait") + Models.flow("wait", "book") + Models.flow("book", "wait")));
        lab.node.deployProcess(Models.chain("once", Models.catchEvent("wait"), Models.service("book", "book")));
        lab.channel("payments", "{}").channel("unbuffered", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aConflictStaysParked_andIsRetriedAsItsLogLineSays() {
        Row conflict;
        try (LogLines log = new LogLines()) {
            lab.startOrder("instalments", "resent");
            pay("payments", "resent", 1, "DONE");
            conflict = pay("payments", "resent", 1, "PARKED");
            Row expired = pay("unbuffered", "late", 1, "PARKED");
            lab.startOrder("once", "late");

            moveAllJobs();

            lab.done(expired);
            assertStaysParked(conflict, "DUPLICATE_CONFLICT");
            assertThat(booked).containsOnlyOnce("resent", "late");
            assertThat(log.about("Message parked as DUPLICATE_CONFLICT"))
                    .singleElement()
                    .asString()
                    .containsOnlyOnce("separate event")
                    .contains("PubSubInboxService")
                    .doesNotContain("dead-letter job");
        }

        var inbox = lab.node.pubsub.inbox();
        inbox.retry(inbox.get(conflict.id()).orElseThrow().seen(), "erika");

        lab.done(conflict);
        assertThat(booked).filteredOn("resent"::equals).hasSize(2);
        jobs.awaitNone(conflict.id());
    }

    @Test
    void aLeftoverStaysParked_andIsRetriedByTheManualsStatement() {
        lab.startOrder("once", "returning");
        pay("payments", "returning", 1, "DONE");
        Row surplus = pay("payments", "returning", 2, "WAITING");
        lab.startOrder("once", "returning");
        lab.inbox.messageInState(surplus.messageId(), "PARKED");

        moveAllJobs();

        assertStaysParked(surplus, "LEFTOVER");
        assertThat(booked).containsOnlyOnce("returning");

        lab.inbox.sql(Manual.block("docs/operations.md", "sql: repair").replace("ID_ = 1", "ID_ = " + surplus.id()));

        lab.done(surplus);
        assertThat(booked).filteredOn("returning"::equals).hasSize(2);
        jobs.awaitNone(surplus.id());
    }

    private Row pay(String channel, String order, int amount, String state) {
        return lab.inbox.messageInState(lab.publish(channel, Models.completion(order, amount)), state);
    }

    private void moveAllJobs() {
        List<String> all = jobs.management().createDeadLetterJobQuery().list().stream()
                .map(Job::getId)
                .toList();
        jobs.management().bulkMoveDeadLetterJobs(all, 3);
        Lab.eventually(
                "the jobs to run", () -> jobs.management().createJobQuery().count() == 0);
    }

    private void assertStaysParked(Row row, String reason) {
        Row now = lab.inbox.rows("ID_ = " + row.id()).get(0);
        assertThat(now.state() + " " + now.reason()).isEqualTo("PARKED " + reason);
        String job = jobs.awaitDeadLetter(row.id()).getId();
        assertThat(jobs.management().getDeadLetterJobExceptionStacktrace(job))
                .containsIgnoringWhitespaces("moving or deleting this job changes nothing", "by SQL")
                .doesNotContain("move this job");
    }
}
