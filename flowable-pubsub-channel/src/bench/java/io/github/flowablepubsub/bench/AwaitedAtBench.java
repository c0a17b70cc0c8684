package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Waits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/**
 * Compares the console's queries for waiting instances on two databases: in one they wait with event subscriptions, in
 * the other at activities that a look-up's {@code awaitedAt} lists. The two sides take turns.
 */
final class AwaitedAtBench {
    private static final int PAGE = 50;
    private static final double MAX_RATIO = 4;

    /** PostgreSQL switches to generic plans after ten runs. */
    private static final int WARM_UP = 10;

    private static final int RUNS = 7;

    private static final String LOOKUP = ", \"receiverDelegateExpression\": \"${lookup}\", \"awaitedAt\": {\""
            + Models.EVENT_KEY + "\": [\"warten\", \"rechnung\"]}";

    private final List<PubSubInboxService> sides;
    private final Report report;

    private AwaitedAtBench(Node subscriptions, Node tokens, int instances) {
        this.sides = List.of(
                subscriptions.plugin.runtime().inbox(), tokens.plugin.runtime().inbox());
        this.report = new Report(
                        instances + " waits of a look-up",
                        "query",
                        "found",
                        "subscriptions ms",
                        "awaitedAt ms",
                        "ratio",
                        "at most " + MAX_RATIO)
                .note("The median of " + RUNS + " after " + WARM_UP + " more.");
    }

    static Report run(Postgres server, int instances) throws Exception {
        Db subscribed = server.create();
        Db awaited = server.create();
        try (Node subscriptions = ConsoleBench.start(subscribed, "");
                Node tokens = ConsoleBench.start(awaited, LOOKUP)) {
            ConsoleData.fillWaits(subscribed, instances, /* subscribed= */ true);
            ConsoleData.fillWaits(awaited, instances, /* subscribed= */ false);
            return new AwaitedAtBench(subscriptions, tokens, instances).compare(ConsoleData.instanceId(awaited, 4711));
        }
    }

    private Report compare(String instance) {
        Waits.Filter filter = new Waits.Filter("auftrag", "warten", Models.EVENT_KEY, Duration.ofDays(7), true);
        compare("waiting instances", inbox -> inbox.waiting(PAGE).instanceCount());
        compare("filtered", inbox -> inbox.waiting(filter, null, PAGE).instanceCount());
        compare("overdue, as in the overview", inbox -> inbox.overdue(200).instanceCount());
        compare("one order", inbox -> inbox.search(instance).waiting().size());
        return report;
    }

    private void compare(String name, ToLongFunction<PubSubInboxService> query) {
        long[][] nanos = new long[2][WARM_UP + RUNS];
        long[] found = new long[2];
        for (int run = 0; run < WARM_UP + RUNS; run++) {
            for (int turn = 0; turn < 2; turn++) {
                int side = (run + turn) % 2;
                long begin = System.nanoTime();
                found[side] = query.applyAsLong(sides.get(side));
                nanos[side][run] = System.nanoTime() - begin;
            }
        }
        double ratio = (double) warm(nanos[1]) / warm(nanos[0]);
        report.row(
                name,
                found[0] + ", " + found[1],
                warm(nanos[0]) / 1_000_000,
                warm(nanos[1]) / 1_000_000,
                String.format(Locale.ROOT, "%.1f", ratio),
                Report.verdict(ratio <= MAX_RATIO));
    }

    private static long warm(long[] nanos) {
        return Arrays.stream(nanos).skip(WARM_UP).sorted().toArray()[RUNS / 2];
    }
}
