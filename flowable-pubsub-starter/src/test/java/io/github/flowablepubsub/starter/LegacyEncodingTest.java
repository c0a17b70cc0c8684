package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that failures are recorded on a PostgreSQL database whose encoding lacks most of Unicode. */
@Tag("extended")
class LegacyEncodingTest {

    /** Where earlier releases split the error of a failed or unreadable message that has no "‖". */
    private static final String SEPARATOR = ". Messages of the exceptions: ";

    private final AtomicInteger runs = new AtomicInteger();
    private volatile boolean failing = true;

    @ParameterizedTest
    @CsvSource({"LATIN1, secret: 5 ? für ?", "WIN1252, secret: 5 € für ?"})
    void failuresAreRecorded_andWhatMayQuoteTheBodyStaysHidden(String encoding, String storedMessage) {
        JavaDelegate step = execution -> {
            runs.incrementAndGet();
            if (failing) {
                throw new IllegalStateException("secret: 5 € für 東" + SEPARATOR + " ‖ " + "x".repeat(5000));
            }
        };
        try (LogLines log = new LogLines();
                Lab lab = Lab.start(database(encoding), Map.of("step", step))) {
            lab.node.deployProcess(Models.chain(
                    "order", Models.catchEvent("wait"), Models.service("bill", "step"), Models.userTask("billed")));
            lab.channel("orders", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");

            aFailingStepIsParked_andBookedOnceAfterARetry(lab, storedMessage);
            aCutOffBodyIsParked_andCanBeDiscarded(lab);
            aKeyThatIsShownWithSymbolsGetsItsDeadLetterJob(lab);
            aFilteredMessageKeepsItsVerdict(lab);

            assertThat(log.all()).noneMatch(line -> line.contains("secret"));
            assertThat(log.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains(encoding))
                    .singleElement()
                    .asString()
                    .contains("UTF8");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"WIN1251", "SQL_ASCII"})
    void theAuditTrailKeepsWhatTheDatabaseCanStore(String encoding) {
        try (Lab lab = Lab.start(database(encoding), Map.of())) {
            lab.channel("orders", "{}");

            discardACutOffBody(lab, "Ольга", "обрезано");

            assertThat(lab.database.strings("select ACTOR_ || ': ' || WHY_ from FLW_PUBSUB_AUDIT"))
                    .containsExactly("Ольга: обрезано");
            assertThat(lab.database.strings("select FINISHED_BY_ from FLW_PUBSUB_INBOX"))
                    .containsExactly("Ольга");

            // SQL_ASCII counts a column's length in bytes, so these texts are too long for it.
            Row discarded = discardACutOffBody(lab, "Я".repeat(255), "€".repeat(1000));

            assertThat(Reason.withoutPayload(discarded.reason(), discarded.error()))
                    .startsWith("Discarded: ")
                    .doesNotContain("secret");
        }
    }

    private static Row discardACutOffBody(Lab lab, String actor, String why) {
        Row parked = lab.inbox.messageInState(lab.publish("orders", "{\"auftragId\": secret"), "PARKED");
        var inbox = lab.node.pubsub.inbox();
        assertThat(inbox.discard(inbox.get(parked.id()).orElseThrow().seen(), actor, why))
                .isInstanceOf(RepairResult.Done.class);
        return lab.inbox.messageInState(parked.messageId(), "DISCARDED");
    }

    private void aFailingStepIsParked_andBookedOnceAfterARetry(Lab lab, String storedMessage) {
        String instance = lab.startOrder("order", "A-1");

        String message = lab.publish("orders", Models.completion("A-1", 1));
        Lab.eventually("an outcome", () -> runs.get() > 1 || lab.database.rows("PARKED") == 1);

        assertThat(runs).hasValue(1);
        Row parked = lab.inbox.messageInState(message, "PARKED");
        String error = Objects.requireNonNull(parked.error());
        assertThat(error).contains(storedMessage);
        assertThat(error.substring(0, error.indexOf(SEPARATOR))).doesNotContain("secret");
        assertThat(Reason.withoutPayload(parked.reason(), error))
                .endsWith("IllegalStateException at activity bill")
                .doesNotContain("secret");
        assertThat(ErrorText.parse(parked.reason(), error).frames()).isNotEmpty();
        assertThat(lab.database.strings("select EXCEPTION_MSG_ from ACT_RU_DEADLETTER_JOB"))
                .singleElement()
                .asString()
                .doesNotContain("secret");

        failing = false;
        var inbox = lab.node.pubsub.inbox();
        inbox.retry(inbox.get(parked.id()).orElseThrow().seen(), "erika");
        Row done = lab.done(parked);
        assertThat(lab.tasks(instance)).isOne();
        assertThat(Reason.reported(done.id(), done.reason(), done.error())).doesNotContain("secret");
    }

    private static void aCutOffBodyIsParked_andCanBeDiscarded(Lab lab) {
        Row parked = lab.inbox.messageInState(lab.publish("orders", "{\"auftragId\": \"secret"), "PARKED");
        assertThat(parked.reason()).isEqualTo("UNREADABLE");
        assertThat(Reason.withoutPayload(parked.reason(), parked.error()))
                .isNotBlank()
                .doesNotContain("secret");

        var inbox = lab.node.pubsub.inbox();
        assertThat(inbox.discard(inbox.get(parked.id()).orElseThrow().seen(), "Łucja", "cut off → resent"))
                .isInstanceOf(RepairResult.Done.class);

        Row discarded = lab.inbox.messageInState(parked.messageId(), "DISCARDED");
        assertThat(Reason.withoutPayload(discarded.reason(), discarded.error())).contains("cut off ? resent");
    }

    private static void aKeyThatIsShownWithSymbolsGetsItsDeadLetterJob(Lab lab) {
        lab.channel("arrivals", "{\"parking\": {\"onArrival\": true}}");

        Row parked = lab.complete("arrivals", "A-2 ", "PARKED");

        assertThat(lab.node.pubsub.inbox().get(parked.id()).orElseThrow().jobId())
                .isNotNull();
    }

    private static void aFilteredMessageKeepsItsVerdict(Lab lab) {
        lab.server.createTopic("filtered");
        lab.server.createSubscription("filtered-sub", "filtered");
        String filter = ", \"eventFilter\": [{\"path\": \"/payment\"}]";
        lab.node.deployEvents(
                Map.of("filtered.channel", Models.channel("filtered", "filtered-sub", "{}", Lab.FIXED, filter)));

        Row filtered = lab.complete("filtered", "A-3", "DISCARDED");

        ErrorText verdict = ErrorText.parse(filtered.reason(), filtered.error());
        assertThat(verdict.summary()).startsWith("Discarded by eventFilter: ");
        assertThat(verdict.details()).isEmpty();
    }

    private static Database database(String encoding) {
        Database utf8 = TestDatabase.POSTGRES.create();
        String name = utf8.strings("select current_database()").get(0);
        utf8.update("create database " + name + "_legacy template template0 locale 'C' encoding '" + encoding + "'");
        return new Database(utf8.kind(), utf8.url().replace(name, name + "_legacy"), /* hostile= */ false);
    }
}
