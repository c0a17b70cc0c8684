package io.github.flowablepubsub.system;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.LogLines;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs one {@code History} on a cluster: deploys the channels, executes the steps, ends the simulated faults, checks
 * the invariants, and cleans up.
 */
final class HistoryRun implements AutoCloseable {
    private final LogLines log = new LogLines();
    private final Cluster cluster;
    private final Journal journal;
    private final List<ChannelSpec> channels;
    private final OutcomeInvariant outcomes;
    private final Driver driver;

    HistoryRun(Cluster cluster, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
        this.channels = journal.history.channels();
        this.outcomes = new OutcomeInvariant(cluster, journal, log);
        this.driver = new Driver(cluster, journal, new Observer(cluster, journal, outcomes));
    }

    void play() {
        IdleInvariant idle = new IdleInvariant(driver);
        channels.forEach(cluster::createSubscription);
        cluster.deploy(channels, 0);
        if (!driver.observer.require(idle::wrongStreams)) {
            return;
        }
        journal.history.steps().forEach(driver::play);
        startMissingReceivers(HistoryRun::nacksForever);
        idle.checkPolling();
        // A node that polls is never idle.
        startMissingReceivers(channel -> channel.hasLookup() && !channel.afterCorrelation());
        driver.observer.require(() -> cluster.outbox.violations(cluster.node(0)));
        if (driver.observer.require(outcomes::unsettled)) {
            idle.check();
        } else {
            // Also report a wrong number of open Pub/Sub streams, which often explains stuck messages.
            idle.wrongStreams().forEach(journal::report);
        }
        List<DeliveryLedger.Entry> deliveries = deliveriesMatchingRows();
        outcomes.check(deliveries);
        new OrderInvariant(journal, cluster.application).check(deliveries);
        if (channels.stream().anyMatch(ChannelSpec::hasLookup)) {
            driver.observer.require(() -> WaitsInvariant.check(cluster));
        }
        if (RuntimeInternals.countStranded(cluster.node(0).pubsub) > 0
                || cluster.database.count("FLW_PUBSUB_AUDIT", "ACTION_ = 'END_SCOPE'") > 0) {
            journal.report(Violation.ofCluster("has an instance without a token, although no job ends a branch"));
        }
        log.all().stream()
                .filter(line -> line.contains("Job late") || line.matches("WARN (Send|Step) cancelled.*"))
                .forEach(line -> journal.report(Violation.ofCluster("warns of a healthy job: " + line)));
        if (journal.violations().isEmpty()) {
            cluster.undeployChannels();
            idle.checkUndeployed();
            cluster.clear(channels);
        }
    }

    /** Returns whether the channel never stops nacking a message that has no receiver. */
    private static boolean nacksForever(ChannelSpec channel) {
        return channel.afterCorrelation() && !channel.deadLetterTopic();
    }

    /** Starts instances for the messages of these channels that have no receiver. All other faults have already ended. */
    private void startMissingReceivers(Predicate<ChannelSpec> ofChannel) {
        for (MessageFacts message : journal.messages()) {
            ChannelSpec channel = message.channel.spec;
            if (ofChannel.test(channel) && !journal.hasReceiver(message.content)) {
                driver.play(new Step.StartInstances(
                        channel, message.content.receiver(), List.of(message.content.key()), 0));
            }
        }
    }

    /**
     * Returns the recorded deliveries, and refreshes the observed inbox rows. Repeats until no delivery happened in
     * between, because a stale copy of a dead-lettered message can still be delivered at any time.
     */
    private List<DeliveryLedger.Entry> deliveriesMatchingRows() {
        List<DeliveryLedger.Entry> after = cluster.ledger.entries();
        List<DeliveryLedger.Entry> before;
        int tries = 0;
        do {
            before = after;
            driver.observer.observe();
            after = cluster.ledger.entries();
        } while (!after.equals(before) && ++tries < 100);
        return after;
    }

    @Override
    public void close() {
        cluster.application.releaseAll();
        log.close();
    }
}
