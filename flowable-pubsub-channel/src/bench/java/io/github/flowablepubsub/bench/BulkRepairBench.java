package io.github.flowablepubsub.bench;

import static io.github.flowablepubsub.bench.BulkRetryBench.millis;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.DeadLetterJobs;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.sql.SQLException;

/**
 * Times a bulk discard and a bulk retry of parked messages with their dead-letter jobs. No relay runs, so the retried
 * messages are not delivered meanwhile.
 */
final class BulkRepairBench {
    private static final InboxFilter PARKED = InboxFilter.PARKED.withChannel(Models.CHANNEL);
    private static final String JOBS = "select count(*) from ACT_RU_DEADLETTER_JOB";

    private BulkRepairBench() {}

    static Report run(Postgres server) throws Exception {
        int count = Settings.number("parked", 10_000);
        Db db = server.create();
        try (Node node = ConsoleBench.start(db, "")) {
            PubSubInboxService inbox = node.plugin.runtime().inbox();
            park(db, "A-", count);
            double discard = millis(() -> inbox.discardAll(PARKED, 0, count, "bench", "obsolete"));
            db.await(JOBS, 0, 0);
            park(db, "B-", count);
            double retry = millis(() -> inbox.retryAll(PARKED, "bench"));
            db.await(JOBS, 0, 0);
            return new Report(count + " parked messages", "discard, ms", "retry, ms")
                    .row(Math.round(discard), Math.round(retry));
        }
    }

    /** Inserts parked rows with their jobs. A node would take minutes to create the jobs. */
    private static void park(Db db, String prefix, int count) throws SQLException {
        BulkRetryBench.insert(db, prefix, prefix, "PARKED", count);
        db.sql(
                """
                insert into ACT_GE_BYTEARRAY (ID_, REV_, NAME_, BYTES_)
                select MESSAGE_ID_, 1, 'stacktrace', convert_to(repeat('text ', 200), 'UTF8')
                from FLW_PUBSUB_INBOX where STATE_ = 'PARKED'
                """,
                """
                insert into ACT_RU_DEADLETTER_JOB (ID_, REV_, TYPE_, EXCLUSIVE_, HANDLER_TYPE_, HANDLER_CFG_,
                    CORRELATION_ID_, EXCEPTION_STACK_ID_)
                select MESSAGE_ID_, 1, 'message', false, '%s', ID_, 'flwpubsub' || lpad(cast(ID_ as text), 19, '0'), MESSAGE_ID_
                from FLW_PUBSUB_INBOX where STATE_ = 'PARKED'
                """
                        .formatted(DeadLetterJobs.HANDLER),
                "analyze");
    }
}
