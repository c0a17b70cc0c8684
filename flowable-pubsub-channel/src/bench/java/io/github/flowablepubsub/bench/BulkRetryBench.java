package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.InboxSelection;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * How much longer the dialog of a bulk retry takes to open because it looks for messages that were sent again. Measures
 * the dialog's request with and without that search, without HTTP and rendering.
 */
final class BulkRetryBench {
    private static final InboxFilter PARKED = InboxFilter.UNFINISHED.withStates(List.of(MessageState.PARKED));

    /** PostgreSQL switches to generic plans after ten runs. */
    private static final int WARM_UP = 10;

    private static final int ROUNDS = 9;

    private BulkRetryBench() {}

    static Report run(Postgres server) throws Exception {
        int parked = Settings.number("parked", 100_000);
        int rows = Settings.number("rows", 1_000_000);
        int resent = parked / 2;
        int others = rows - parked - resent;
        Report report = new Report(
                parked + " parked messages among " + rows + " rows",
                "other rows",
                "sent again",
                "with search, ms",
                "without, ms",
                "ratio");
        for (String kind : List.of("older", "newer", "backlog")) {
            Db db = server.create();
            try (Node node = ConsoleBench.start(db, "")) {
                insert(db, "older", "B-", "DONE", kind.equals("older") ? others : 0);
                insert(db, "parked", "A-", "PARKED", parked);
                insert(db, "resent", "A-", "DONE", resent);
                insert(db, "newer", "B-", "DONE", kind.equals("newer") ? others : 0);
                insert(db, "backlog", "B-", "OPEN", kind.equals("backlog") ? others : 0);
                db.sql("vacuum analyze");
                measure(node.plugin.runtime().inbox(), kind, report);
            }
        }
        return report.note("The median of " + ROUNDS + " rounds after " + WARM_UP + " more.");
    }

    static void insert(Db db, String idPrefix, String keyPrefix, String state, int count) throws SQLException {
        db.sql(
                """
                insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, EVENT_KEY_, MESSAGE_ID_, CORRELATION_KEY_, ORDER_KEY_, STATE_,
                    BODY_HASH_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
                select '%1$s', '%2$s', '%3$s' || g, '%4$s' || g, '%4$s' || g, '%5$s', '', '{}', now(), now() from %6$s
                """
                        .formatted(Models.CHANNEL, Models.EVENT_KEY, idPrefix, keyPrefix, state, db.series(1, count)));
    }

    private static void measure(PubSubInboxService inbox, String others, Report report) {
        List<Double> with = new ArrayList<>();
        List<Double> without = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = -WARM_UP; round < ROUNDS; round++) {
            double searching = millis(() -> selectWithCopies(inbox));
            double plain = millis(() -> inbox.select(PARKED, false));
            if (round >= 0) {
                with.add(searching);
                without.add(plain);
                ratios.add(searching / plain);
            }
        }
        report.row(
                others,
                selectWithCopies(inbox).deliveredLater().size(),
                Math.round(Stats.median(with)),
                Math.round(Stats.median(without)),
                Stats.text("%.1f", Stats.median(ratios)));
    }

    private static InboxSelection.Copies selectWithCopies(PubSubInboxService inbox) {
        return Objects.requireNonNull(
                inbox.selectWithCopies(PARKED, 0, Long.MAX_VALUE).copies());
    }

    static double millis(Runnable request) {
        long begin = System.nanoTime();
        request.run();
        return (System.nanoTime() - begin) / 1e6;
    }
}
