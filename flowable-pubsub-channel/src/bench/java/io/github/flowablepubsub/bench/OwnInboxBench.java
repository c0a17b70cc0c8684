package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.bench.EndToEndBench.Contender;
import java.util.List;

/**
 * Measures the throughput of a channel with a look-up, beside the same code behind a hand-written inbox. That inbox
 * runs in two forms: with one message per transaction, and with up to ten.
 */
final class OwnInboxBench {

    private OwnInboxBench() {}

    static Report run(Postgres server) throws Exception {
        try (Scenario scenario = new Scenario(server);
                OwnInbox single = OwnInbox.withLookupCode(server, 1);
                OwnInbox batched = OwnInbox.withLookupCode(server, 10)) {
            OrderLookup lookup = new OrderLookup();
            // The number of workers is fixed, because the relay could otherwise add some.
            Node node = OrderLookup.addNode(
                    scenario, EndToEndBench.POOL, settings -> settings.setRelayThreads(OwnInbox.WORKERS), lookup);
            Contender ours = contender("our channel with a look-up", scenario, node);
            Contender one = contender("own inbox, one per transaction", single.scenario, single.node);
            Contender ten = contender("own inbox, ten per transaction", batched.scenario, batched.node);

            Report report = EndToEndBench.compare(ours, one, ten);

            for (Contender side : List.of(ours, one, ten)) {
                side.requireEachOrderAt("invoice");
            }
            // A second delivery finds no receiver. The plugin would buffer it, whereas OwnInbox fails.
            if (lookup.misses() > 0) {
                throw new IllegalStateException(ours.name() + ": " + lookup.misses() + " look-ups found no receiver");
            }
            return report.note("Each order has moved exactly once, on every side.")
                    .note(Stats.text(
                            "With a limit of ten, a transaction had %.1f messages on average.",
                            batched.messagesPerTransaction()));
        }
    }

    private static Contender contender(String name, Scenario scenario, Node node) {
        return new Contender(name, scenario, (prefix, count) -> OrderLookup.startOrders(node, prefix, count));
    }
}
