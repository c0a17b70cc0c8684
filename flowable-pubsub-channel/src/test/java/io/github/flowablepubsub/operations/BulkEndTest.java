package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.EOFException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what ends a bulk operation before its last message. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkEndTest {

    private static final InboxFilter PARKED = InboxFilter.PARKED.withChannel("orders");

    private volatile InterceptedDataSource.Interceptor fault = call -> {};

    private final Database database = TestDatabase.H2.create();
    private final Lab lab = Lab.start(
            database,
            Map.of(),
            settings -> settings.setSweepInterval(Duration.ofHours(1)).setRetentionEnabled(false),
            engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> fault.on(call))));
    private final PubSubInboxService service = lab.node.pubsub.inbox();

    private List<Long> ids;

    @BeforeEach
    void parkTen() {
        fault = call -> {};
        lab.inbox.sql("truncate table FLW_PUBSUB_INBOX");
        new ManyRows(database).messages("orders", 10, "STATE_ = 'PARKED'");
        ids = service.select(PARKED, true).ids();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    /** The database works again at once, so a call that went on would change the other messages. */
    @ParameterizedTest
    @CsvSource({
        "discardAll, 08001",
        "discardAll, 08006",
        "discardSelected, 57P01",
        "retryAll, 25006",
        "retrySelected, 53100"
    })
    void anOutageEndsTheCallWithItsCause(String method, String sqlState) {
        SQLException outage =
                new SQLException("outage", sqlState, sqlState.equals("08006") ? new EOFException() : null);
        failAuditInserts(outage, 2);

        assertThatThrownBy(() -> {
                    switch (method) {
                        case "discardAll" -> service.discardAll(PARKED, 0, 10, "erika", "obsolete");
                        case "discardSelected" -> service.discardSelected(PARKED, ids, null, "erika", "obsolete");
                        case "retryAll" -> service.retryAll(PARKED, "erika");
                        default -> service.retrySelected(PARKED, ids, null, "erika", null);
                    }
                })
                .hasStackTraceContaining("SQLException: outage");

        assertThat(database.rows("PARKED")).isEqualTo(9);
        assertThat(service.auditOperations(Long.MAX_VALUE, 1).get(0).entries()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"55P03, 0", "HYT00, 50200", "HY000, 1205"})
    void aLockedRowIsOnlySkipped(String sqlState, int code) {
        failAuditInserts(new SQLException("lock timeout", sqlState, code), 2, 5);

        InboxBulk bulk = service.discardAll(PARKED, 0, 10, "erika", "obsolete");

        assertThat(bulk.done()).isEqualTo(9);
        assertThat(bulk.examples()).singleElement().isInstanceOf(RepairResult.Busy.class);
    }

    @Test
    void aCallWhoseTimeIsUpChangesNothing_andNamesTheMessagesThatRemain() {
        service.discardSelected(PARKED, ids.subList(0, 1), null, "kermit", "obsolete");

        InboxBulk late = service.discardSelected(PARKED, ids, null, "erika", "obsolete", Duration.ZERO);

        assertThat(late.done()).isZero();
        assertThat(late.others()).isEqualTo(1);
        assertThat(late.remaining()).isEqualTo(ids.subList(1, 10));
        assertThat(service.retrySelected(PARKED, ids, null, "erika", null, Duration.ZERO)
                        .remaining())
                .hasSize(9);
        assertThat(service.retryJobs(List.of("a", "b"), null, "erika", null, Duration.ZERO))
                .isEqualTo(new FailedJobs.Retried(0, 0, List.of("a", "b"), null));
        assertThat(database.rows("PARKED")).isEqualTo(9);

        InboxBulk rest =
                service.discardSelected(PARKED, late.remaining(), null, "erika", "obsolete", Duration.ofDays(1));

        assertThat(rest.done()).isEqualTo(9);
        assertThat(rest.remaining()).isEmpty();
    }

    @Test
    void aRepeatedFirstCallContinuesTheOperationOfItsKey_unlessItsActorIsAnother() {
        var step = new InboxBulk.Step(null, UUID.randomUUID().toString(), null);
        InboxBulk lost = service.discardSelected(PARKED, ids.subList(0, 3), Map.of(), step, "erika", "obsolete");

        InboxBulk nothingLeft = service.discardSelected(PARKED, ids.subList(0, 3), Map.of(), step, "erika", "obsolete");
        InboxBulk repeated = service.discardSelected(PARKED, ids.subList(0, 9), Map.of(), step, "erika", "obsolete");
        InboxBulk other = service.discardSelected(PARKED, ids, Map.of(), step, "kermit", "obsolete");

        assertThat(List.of(nothingLeft, repeated))
                .extracting(InboxBulk::operation)
                .containsOnly(lost.operation());
        assertThat(other.operation()).isGreaterThan(lost.operation());
        assertThat(service.auditOperations(Long.MAX_VALUE, 2))
                .extracting(AuditOperation::entries)
                .containsExactly(1L, 9L);
    }

    @Test
    void aFailingMessageIsSkippedAfterARepairOrWithAnotherCause_butNotAfterAFurtherAttempt() {
        String error = "LAST_ERROR_ = 'java.lang.IllegalStateException at activity book ‖ %s'";
        String update = "update FLW_PUBSUB_INBOX set %s where ID_ = %d";
        lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', REASON_ = 'PROCESS_FAILED', ATTEMPTS_ = 1,"
                + " FAILED_SINCE_ = dateadd(hour, -1, current_timestamp),"
                + " NEXT_ATTEMPT_ = dateadd(hour, 1, current_timestamp), " + error.formatted("Timeout after 5 s"));
        FailedMessages.Group seen = service.failedMessages().groups().get(0);
        Map<Long, String> versions =
                Maps.toMap(seen.ids(), id -> seen.versions().get(seen.ids().indexOf(id)));
        String again = "ATTEMPTS_ = 2, NEXT_ATTEMPT_ = dateadd(hour, 2, current_timestamp), ";
        lab.inbox.sql(update.formatted(again + error.formatted("Timeout after 7 s"), ids.get(0)));
        lab.inbox.sql(update.formatted(again + error.formatted("No price list"), ids.get(1)));
        lab.inbox.sql(update.formatted("FAILED_SINCE_ = current_timestamp", ids.get(2)));
        lab.inbox.sql(update.formatted("ATTEMPTS_ = 0", ids.get(3)));

        InboxBulk bulk = service.discardSelected(
                InboxFilter.UNFINISHED.withChannel("orders"),
                ids,
                versions,
                new InboxBulk.Step(null, null, null),
                "erika",
                "obsolete");

        assertThat(bulk.done()).isEqualTo(7);
        assertThat(bulk.examples())
                .hasOnlyElementsOfType(RepairResult.NotAsSeen.class)
                .extracting(RepairResult::id)
                .containsExactlyInAnyOrderElementsOf(ids.subList(1, 4));
    }

    /** Such a series has no start time, but each repair gives the message a new time to live. */
    @Test
    void aMessageThatTheInfrastructureFailsIsSkippedAfterARepair_butNotAfterAFurtherAttempt() {
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', REASON_ = 'INFRASTRUCTURE_FAILED', ATTEMPTS_ = 1,"
                        + " EXPIRES_AT_ = dateadd(day, 1, current_timestamp), NEXT_ATTEMPT_ = dateadd(hour, 1, current_timestamp)");
        InboxFilter failing = InboxFilter.UNFINISHED.withChannel("orders");
        InboxSelection seen = service.select(failing, true);
        Map<Long, String> versions =
                Maps.toMap(seen.ids(), id -> seen.versions().get(seen.ids().indexOf(id)));
        lab.inbox.sql("update FLW_PUBSUB_INBOX set ATTEMPTS_ = 2, NEXT_ATTEMPT_ = dateadd(hour, 2, current_timestamp)");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set EXPIRES_AT_ = dateadd(day, 2, current_timestamp) where ID_ = "
                + ids.get(0));

        InboxBulk bulk = service.discardSelected(
                failing, ids, versions, new InboxBulk.Step(null, null, null), "erika", "obsolete");

        assertThat(bulk.done()).isEqualTo(9);
        assertThat(bulk.examples()).extracting(RepairResult::id).containsExactly(ids.get(0));
    }

    /** The first insert is the first message's, and the second that of all others. If it fails, each has its own. */
    private void failAuditInserts(SQLException failure, Integer... numbers) {
        AtomicInteger changes = new AtomicInteger();
        fault = call -> {
            if (!call.done()
                    && call.isStatement("insert into", "flw_pubsub_audit")
                    && List.of(numbers).contains(changes.incrementAndGet())) {
                throw failure;
            }
        };
    }
}
