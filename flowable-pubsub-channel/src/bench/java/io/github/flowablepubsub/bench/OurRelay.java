package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.capacity.Concurrency;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.delivery.CompositeFailureClassifier;
import io.github.flowablepubsub.delivery.DeliveryContext;
import io.github.flowablepubsub.delivery.DeliveryReporter;
import io.github.flowablepubsub.delivery.FailureClassifier;
import io.github.flowablepubsub.delivery.Rekeying;
import io.github.flowablepubsub.delivery.RunningDeliveries;
import io.github.flowablepubsub.delivery.relay.Relay;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.MessageUpdates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/**
 * Runs the plugin's relay with deliveries that do nothing.
 *
 * @param handedOver whether each relay is notified of the order keys that have messages, as the consumer does after
 *     storing; if false, the relay finds the messages by its sweep
 */
record OurRelay(boolean handedOver) implements Side {

    /** The plugin's default sweep interval. */
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "ours, lanes " + (handedOver ? "handed over" : "found by sweeps");
    }

    @Override
    public Run run(Db db, int nodes, int threads, List<String> keys) throws Exception {
        return run(db, nodes, threads, keys, UnaryOperator.identity(), () -> {});
    }

    /** Runs one node, and returns a report of the time that each SQL statement spends in the JDBC driver. */
    static String profile(Db db, int threads, List<String> keys) throws Exception {
        Counting counting = new Counting();
        Run run = new OurRelay(true).run(db, 1, threads, keys, counting::wrap, counting::reset);
        return Stats.text(
                "Where our time goes (%d threads, %.0f rows/s, timed in the calls of the driver):%s",
                threads, keys.size() / run.seconds(), counting.profile(keys.size()));
    }

    private Run run(
            Db db, int nodes, int threads, List<String> keys, UnaryOperator<DataSource> wrapper, Runnable beforeStart)
            throws Exception {
        List<Node> engines = new ArrayList<>();
        List<SweptRelay> relays = new ArrayList<>();
        Countdown countdown = new Countdown(keys.size());
        try {
            for (int i = 0; i < nodes; i++) {
                engines.add(Node.quiet(wrapper.apply(db.pool(threads + 3))));
                if (i == 0) {
                    engines.get(0).deploy(Models.CHANNEL);
                    Messages.store(engines.get(0).store(), keys);
                }
                relays.add(relay(engines.get(i), threads, countdown));
            }
            db.sql("vacuum analyze");
            Cost.reset(db);
            beforeStart.run();
            long start = System.nanoTime();
            relays.forEach(SweptRelay::start);
            if (handedOver) {
                Set<Lane> lanes = new LinkedHashSet<>();
                keys.forEach(key -> lanes.add(new Lane(Messages.CHANNEL, key)));
                relays.forEach(relay -> relay.offer(lanes));
            }
            Usage usage = countdown.await(db);
            Cost cost = Cost.of(db);
            relays.forEach(relay -> relay.stop(Duration.ofSeconds(10)));
            long done = db.number("select count(*) from FLW_PUBSUB_INBOX where STATE_ in ('DONE', 'DISCARDED')");
            if (done != keys.size()) {
                throw new IllegalStateException(done + " of " + keys.size() + " rows are finished");
            }
            return new Run(countdown.secondsSince(start), usage, cost);
        } finally {
            for (Node engine : engines) {
                engine.close();
            }
        }
    }

    /** A relay whose deliveries do nothing. */
    private static SweptRelay relay(Node node, int threads, Countdown countdown) {
        var context = new DeliveryContext(
                node.transactions(),
                node.channels(),
                new Nothing(node),
                new CompositeFailureClassifier(FailureClassifier.standard()),
                new RunningDeliveries(Duration.ofMinutes(1), Duration.ZERO),
                new DeliveryReporter(new EventPublisher(List.of(), Node.done(key -> countdown.one()))));
        var capacity = new NodeCapacity(new Concurrency(threads, threads, threads), Long.MAX_VALUE, node.channels());
        var reader = new MessageReader(
                new EventDefinitions(node.eventRegistry()),
                new DelegateExpressions(node.eventRegistry()),
                (channel, revision) -> "");
        return new SweptRelay(new Relay(
                context,
                capacity,
                new Rekeying(reader, new MessageUpdates(channel -> List.of())),
                SWEEP_INTERVAL,
                channel -> false,
                change -> {}));
    }
}
