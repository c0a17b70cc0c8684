package io.github.flowablepubsub.bench;

import static io.github.flowablepubsub.bench.BulkRetryBench.millis;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.PubSubInboxService;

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
            park(node, db, "A-", count);
            double discard = millis(() -> inbox.discardAll(PARKED, 0, count, "bench", "obsolete"));
            db.await(JOBS, 0, 0);
            park(node, db, "B-", count);
            double retry = millis(() -> inbox.retryAll(PARKED, "bench"));
            db.await(JOBS, 0, 0);
            return new Report(count + " parked messages", "discard, ms", "retry, ms")
                    .row(Math.round(discard), Math.round(retry));
        }
    }

    /** Inserts parked rows, and runs the node until it has created their jobs. */
    private static void park(Node node, Db db, String prefix, int count) throws Exception {
        BulkRetryBench.insert(db, prefix, prefix, "PARKED", count);
        node.plugin.runtime().start();
        db.await(JOBS, count, 600);
        node.plugin.runtime().stop();
    }
}
