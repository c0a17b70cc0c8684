package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the Flowable dead-letter jobs that represent parked messages, on two nodes and a database with non-default
 * settings. There is one subclass for each database product.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DeadLetterJobsContract {

    /** Negative, because a time or a message id can contain the digits of any positive number. */
    private static final int BODY_VALUE = -987654321;

    private static final String REPAIR =
            "UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = ";

    private static final int MANY = 300;

    private static final Locale ARABIC = Locale.forLanguageTag("ar-EG");

    private final TestDatabase kind;
    private @Nullable Lab started;
    private @Nullable Node second;

    DeadLetterJobsContract(TestDatabase kind) {
        this.kind = kind;
    }

    private Lab lab() {
        return Objects.requireNonNull(started);
    }

    private Jobs jobs() {
        return new Jobs(lab());
    }

    @BeforeAll
    void start() {
        started = Lab.start(kind.createHostile(), Map.of());
        lab().node.deployProcess(Models.PROCESS);
        lab().channel("no-buffer", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        lab().channel("no-job", "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"deadLetterJob\": false}}");
        lab().channel(
                        "mixed",
                        "{\"buffer\": {\"timeToLive\": \"PT0S\"},"
                                + " \"events\": {\"🚀\": {\"parking\": {\"deadLetterJob\": false}}}}",
                        "{\"jsonField\": \"type\"}");
        lab().channel(
                        "business",
                        "{\"deduplication\": {\"key\": \"attribute:event\"}, \"buffer\": {\"timeToLive\": \"PT0S\"}}");
        second = lab().anotherNode();
    }

    @AfterAll
    void stop() {
        Objects.requireNonNull(second).close();
        lab().close();
    }

    private InboxTable.Row parked(String channel, String order) {
        return lab().inbox.messageInState(lab().publish(channel, Models.completion(order, 1)), "PARKED");
    }

    private void sql(String statement) {
        assertThat(lab().inbox.sql(statement)).isEqualTo(1);
    }

    private String state(long row) {
        return lab().inbox.rows("ID_ = " + row).get(0).state();
    }

    @Test
    void aParkedMessageHasADeadLetterJobThatShowsEverythingButTheBodyAndAttributes() {
        String message = lab().publish(
                        "no-buffer",
                        ByteString.copyFromUtf8(Models.completion("Ä-1", BODY_VALUE)),
                        Map.of("origin", "Warehouse"));
        InboxTable.Row row = lab().inbox.messageInState(message, "PARKED");
        Job job = jobs().deadLetter(row.id());
        assertThat(job.getExceptionMessage()).startsWith("Ä-1 NO_MATCH: No subscription for event orderCompleted");
        assertThat(job.getDuedate()).isCloseTo(job.getCreateTime(), 60_000);
        assertThat(job.getProcessInstanceId()).isNull();
        assertThat(job.getElementId()).isEqualTo("no-buffer");
        assertThat(job.getElementName()).isEqualTo("orderCompleted");
        assertThat(job.getJobHandlerConfiguration()).isEqualTo(String.valueOf(row.id()));
        assertThat(job.getTenantId()).isEmpty();
        assertThat(job.getRetries()).isZero();
        assertThat(jobs().management().getDeadLetterJobExceptionStacktrace(job.getId()))
                .contains("no-buffer", message, "Ä-1", "NO_MATCH", "time to live")
                .doesNotContain(String.valueOf(BODY_VALUE), "Warehouse");
    }

    @Test
    void makingADeadLetterJobExecutableRetriesItsMessageAndRemovesTheJob() {
        String kept = lab().startOrder("order-fulfilment", "twice");
        String removed = lab().startOrder("order-fulfilment", "twice");
        InboxTable.Row row = parked("no-buffer", "twice");
        lab().node.engine.getRuntimeService().deleteProcessInstance(removed, "doubled");
        jobs().management()
                .moveDeadLetterJobToExecutableJob(jobs().deadLetter(row.id()).getId(), 3);
        assertThat(lab().inbox.messageInState(row.messageId(), "DONE").attempts())
                .as("as if it were new")
                .isEqualTo(1);
        assertThat(lab().tasks(kept)).isEqualTo(1);
        jobs().awaitNone(row.id());
    }

    @Test
    void aRetryThatFailsAgainParksTheMessageWithANewJob() {
        InboxTable.Row row = parked("no-buffer", "futile");
        String first = jobs().deadLetter(row.id()).getId();
        jobs().management().moveDeadLetterJobToExecutableJob(first, 3);
        Lab.eventually("another job", () -> !first.equals(Objects.requireNonNullElse(jobs().idOf(row.id()), first)));
        assertThat(state(row.id())).isEqualTo("PARKED");
        assertThat(jobs().awaitDeadLetter(row.id()).getExceptionMessage()).startsWith("futile NO_MATCH");
    }

    /** Jobs of earlier releases have no due date, and the database's clock may be ahead of the engine's. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"undated, null", "ahead, '2037-01-01 00:00:00'"})
    void aRetriedDeadLetterJobRunsWhateverItsDueDate(String order, String dueDate) {
        InboxTable.Row row = parked("no-buffer", order);
        sql("update ACT_RU_DEADLETTER_JOB set DUEDATE_ = " + dueDate + " where HANDLER_CFG_ = '" + row.id() + "'");
        String instance = lab().startOrder("order-fulfilment", order);

        jobs().management()
                .moveDeadLetterJobToExecutableJob(jobs().deadLetter(row.id()).getId(), 3);

        lab().inbox.messageInState(row.messageId(), "DONE");
        assertThat(lab().tasks(instance)).isEqualTo(1);
    }

    private void withoutExecutors(Runnable work) {
        List<AsyncExecutor> executors = Stream.of(lab().node, Objects.requireNonNull(second))
                .map(node -> (ProcessEngineConfigurationImpl) node.engine.getProcessEngineConfiguration())
                .map(ProcessEngineConfigurationImpl::getAsyncExecutor)
                .toList();
        executors.forEach(AsyncExecutor::shutdown);
        try {
            work.run();
        } finally {
            executors.forEach(AsyncExecutor::start);
        }
    }

    @Test
    void aMessageWhoseJobIsDeletedStaysParked_andGetsAJobThatRetriesIt() {
        InboxTable.Row row = parked("no-buffer", "gone");

        jobs().management().deleteDeadLetterJob(jobs().deadLetter(row.id()).getId());

        assertThat(state(row.id())).isEqualTo("PARKED");
        String instance = lab().startOrder("order-fulfilment", "gone");
        jobs().management()
                .moveDeadLetterJobToExecutableJob(
                        jobs().awaitDeadLetter(row.id()).getId(), 3);
        lab().inbox.messageInState(row.messageId(), "DONE");
        assertThat(lab().tasks(instance)).isOne();
    }

    @Test
    void reopeningAParkedMessageBySqlDeliversItAndRemovesItsDeadLetterJob() {
        InboxTable.Row row = parked("no-buffer", "sql");
        assertThat(jobs().count(row.id())).isEqualTo(1);
        lab().startOrder("order-fulfilment", "sql");
        sql(REPAIR + row.id());
        lab().inbox.messageInState(row.messageId(), "DONE");
        jobs().awaitNone(row.id());
    }

    /** The old dead-letter job must be removed, so that no operator acts on it. */
    @Test
    void aMessageThatIsRetriedBySqlAndParkedAgainGetsANewDeadLetterJobAtOnce() {
        InboxTable.Row row = parked("no-buffer", "again");
        String first = jobs().deadLetter(row.id()).getId();
        sql("update FLW_PUBSUB_INBOX set REASON_ = null where ID_ = " + row.id());
        sql(REPAIR + row.id());
        Lab.eventually("parked again", () -> "NO_MATCH"
                .equals(lab().inbox.rows("ID_ = " + row.id()).get(0).reason()));
        assertThat(jobs().deadLetter(row.id()).getId()).isNotEqualTo(first);
        assertThat(jobs().count(row.id())).isEqualTo(1);
    }

    @Test
    void retryingTheDeadLetterJobOfAMessageThatWasDeliveredMeanwhileDoesNothing() {
        InboxTable.Row row = parked("no-buffer", "both");
        String job = jobs().deadLetter(row.id()).getId();
        lab().startOrder("order-fulfilment", "both");
        withoutExecutors(() -> {
            jobs().management().moveDeadLetterJobToExecutableJob(job, 3);
            sql(REPAIR + row.id());
            lab().inbox.messageInState(row.messageId(), "DONE");
        });
        jobs().awaitNone(row.id());
        assertThat(lab().inbox.rows("ID_ = " + row.id()))
                .extracting(InboxTable.Row::state, InboxTable.Row::attempts)
                .containsExactly(Tuple.tuple("DONE", 1));
    }

    @Test
    void aMessageDiscardedOrDeletedBySqlLosesItsJob() {
        InboxTable.Row discarded = parked("no-buffer", "discarded");
        InboxTable.Row deleted = parked("no-buffer", "deleted");
        assertThat(jobs().count(discarded.id()) + jobs().count(deleted.id())).isEqualTo(2);
        sql("update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED' where ID_ = " + discarded.id());
        sql("delete from FLW_PUBSUB_INBOX where ID_ = " + deleted.id());
        jobs().awaitNone(discarded.id());
        jobs().awaitNone(deleted.id());
        assertThat(state(discarded.id())).isEqualTo("DISCARDED");
    }

    @Test
    void aParkedRowWhoseJobWasDeletedBySqlGetsAnotherOne() {
        InboxTable.Row row = parked("no-buffer", "no-jobJob");
        String job = jobs().deadLetter(row.id()).getId();
        sql("delete from ACT_RU_DEADLETTER_JOB where ID_ = '" + job + "'");
        Lab.eventually("another job", () -> jobs().count(row.id()) == 1);
        assertThat(jobs().awaitDeadLetter(row.id()).getId()).isNotEqualTo(job);
    }

    @Tag("extended")
    @Test
    void twoNodesCreateExactlyOneJobForEachRowParkedBySql() {
        InboxTable.Row row = parked("no-job", "template");
        for (int i = 0; i < MANY; i++) {
            sql("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_, STATE_, ATTEMPTS_,"
                    + " ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) select 'no-buffer', 'many" + i
                    + "', BODY_HASH_, 'many',"
                    + " 'PARKED', 1, '{}', PUBLISHED_AT_, RECEIVED_AT_ from FLW_PUBSUB_INBOX where ID_ = " + row.id());
        }
        List<String> rows = lab().database.strings("select ID_ from FLW_PUBSUB_INBOX where ORDER_KEY_ = 'many'");
        String jobsOfThem = "HANDLER_CFG_ in ('" + String.join("', '", rows) + "')";
        Lab.eventually("all have one", () -> lab().database.count("ACT_RU_DEADLETTER_JOB", jobsOfThem) >= MANY);
        assertThat(lab().database.strings("select HANDLER_CFG_ from ACT_RU_DEADLETTER_JOB where " + jobsOfThem))
                .containsExactlyInAnyOrderElementsOf(rows);
        assertThat(jobs().deadLetter(Long.parseLong(rows.get(0))).getExceptionMessage())
                .isEqualTo("no-buffer PARKED: no error is known");
        assertThat(lab().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED' where ORDER_KEY_ = 'many'"))
                .isEqualTo(MANY);
        Lab.eventually("none has one", () -> lab().database.count("ACT_RU_DEADLETTER_JOB", jobsOfThem) == 0);
    }

    @Test
    void aMissingDeadLetterJobIsRecreatedEvenIfAThousandOlderMessagesAreParked() {
        InboxTable.Row first = parked("no-job", "page");
        for (int doubling = 0; doubling < 10; doubling++) {
            lab().inbox
                    .sql(
                            "insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_, STATE_, ATTEMPTS_,"
                                    + " ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) select CHANNEL_KEY_, concat(MESSAGE_ID_, '."
                                    + doubling
                                    + "'), BODY_HASH_, 'page', STATE_, 1, '{}', PUBLISHED_AT_, RECEIVED_AT_ from FLW_PUBSUB_INBOX"
                                    + " where ORDER_KEY_ = 'page' or ID_ = " + first.id());
        }
        InboxTable.Row behind = parked("no-buffer", "nextPage");

        sql("delete from ACT_RU_DEADLETTER_JOB where HANDLER_CFG_ = '" + behind.id() + "'");

        jobs().awaitDeadLetter(behind.id());
        assertThat(lab().inbox.sql("delete from FLW_PUBSUB_INBOX where ORDER_KEY_ = 'page' or ID_ = " + first.id()))
                .isEqualTo(1024);
    }

    @Test
    void aMessageThatIsParkedUnderAnArabicLocaleNamesItsJob() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, ARABIC);
        try {
            long row = parked("no-buffer", "arabic").id();

            assertThat(jobIdOf(row)).isEqualTo(jobs().deadLetter(row).getId());
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }

    /** Earlier releases wrote the job's correlation id in the digits of the JVM's locale. */
    @Test
    void aJobWithArabicDigitsStaysTheOnlyJobOfItsMessage() {
        long row = parked("no-buffer", "earlier release").id();
        String job = jobs().deadLetter(row).getId();
        String arabic = String.format(ARABIC, "flwpubsub%019d", row);
        assertThat(arabic).doesNotContain("0");

        sql("update ACT_RU_DEADLETTER_JOB set CORRELATION_ID_ = '" + arabic + "' where ID_ = '" + job + "'");

        Lab.eventually("the message to name a job", () -> jobIdOf(row) != null);
        assertThat(jobIdOf(row)).isEqualTo(job);
        assertThat(jobs().count(row)).isOne();

        // During a rolling upgrade, a node of such a release adds its job again.
        sql("insert into ACT_RU_DEADLETTER_JOB (ID_, REV_, TYPE_, CORRELATION_ID_, HANDLER_TYPE_, HANDLER_CFG_)"
                + " values ('again', 1, 'message', '" + arabic + "', 'pubsub-parked-message', '" + row + "')");
        assertThat(jobs().awaitDeadLetter(row).getId()).isEqualTo(job);
        assertThat(state(row)).isEqualTo("PARKED");
    }

    private @Nullable String jobIdOf(long row) {
        return lab().node.pubsub.inbox().get(row).orElseThrow().jobId();
    }

    /**
     * The clean-up of obsolete dead-letter jobs must skip a locked job: on MariaDB, waiting for the lock would take 50
     * seconds.
     */
    @Test
    void aLockedDeadLetterJobDoesNotDelayTheRemovalOfOtherObsoleteJobs() {
        InboxTable.Row held = parked("no-buffer", "held");
        InboxTable.Row free = parked("no-buffer", "free");
        Job job = jobs().deadLetter(held.id());
        jobs().management().executeCommand(context -> {
            assertThat(InboxSession.of(context).engine().lockDeadLetterJob(job.getCorrelationId()))
                    .isEqualTo(job.getId());
            sql("update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED' where ID_ = " + held.id());
            sql("update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED' where ID_ = " + free.id());
            await().atMost(Duration.ofSeconds(20)).until(() -> jobs().count(free.id()) == 0);
            assertThat(jobs().count(held.id())).isEqualTo(1);
            return null;
        });
        jobs().awaitNone(held.id());
    }

    /**
     * The test ends by deleting the dead-letter job of the newest parked row. Once the periodic check has recreated
     * that job, the check has also seen the older rows, which must still have no job.
     */
    @Test
    void deadLetterJobsCanBeDisabledPerChannelAndPerEvent_evenIfTheEventKeyIsAnEmoji() {
        InboxTable.Row none = parked("no-job", "none");
        String rocket = lab().publish("mixed", "{\"type\": \"🚀\", \"auftragId\": \"1\"}");
        String moon = lab().publish("mixed", "{\"type\": \"🌙\", \"auftragId\": \"1\"}");
        InboxTable.Row without = lab().inbox.messageInState(rocket, "PARKED");
        InboxTable.Row with = lab().inbox.messageInState(moon, "PARKED");
        assertThat(jobs().awaitDeadLetter(with.id()).getElementName()).isEqualTo("\uFFFD");
        InboxTable.Row last = parked("no-buffer", "afterwards");
        sql("delete from ACT_RU_DEADLETTER_JOB where HANDLER_CFG_ = '" + last.id() + "'");
        jobs().awaitDeadLetter(last.id());
        assertThat(jobs().count(none.id()) + jobs().count(without.id())).isZero();
    }

    @Test
    void aMessageThatIsParkedOnArrivalGetsItsDeadLetterJobImmediately() {
        String first =
                lab().publish("business", ByteString.copyFromUtf8(Models.completion("g", 1)), Map.of("event", "7"));
        lab().inbox.messageInState(first, "PARKED");
        String other =
                lab().publish("business", ByteString.copyFromUtf8(Models.completion("g", 2)), Map.of("event", "7"));
        Job job = jobs().deadLetter(lab().inbox.messageInState(other, "PARKED").id());
        assertThat(job.getExceptionMessage()).startsWith("g DUPLICATE_CONFLICT: ");
    }

    /** The keys have the characters that SQL's LIKE treats specially, and one of them begins with the other. */
    @Test
    void aConflictListsExactlyTheMessagesWithItsDeduplicationKey() {
        List<Long> rows = new ArrayList<>();
        for (String key : List.of("ä_%!\\", "ä_%!\\", "ä_%!\\#2", "ä_%!\\#2", "ä_%!\\")) {
            ByteString body = ByteString.copyFromUtf8(Models.completion("h" + rows.size(), 1));
            rows.add(lab().inbox
                    .messageInState(lab().publish("business", body, Map.of("event", key)), "PARKED")
                    .id());
        }

        Diagnosis diagnosis = lab().node.pubsub.inbox().diagnose(rows.get(4)).orElseThrow();

        assertThat(diagnosis.copies())
                .extracting(copy -> copy.correlationKey() + " " + copy.state())
                .containsExactlyInAnyOrder("h0 PARKED", "h1 PARKED");
    }
}
