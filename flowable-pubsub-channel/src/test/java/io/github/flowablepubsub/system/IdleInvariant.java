package io.github.flowablepubsub.system;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that an idle node has the configured number of streams for each Pub/Sub subscription, holds no concurrency
 * permits or message memory, and runs no busy loop. Each check is repeated until it passes once, so a slow machine
 * causes no false failure.
 */
final class IdleInvariant {
    private static final Duration QUIET_WINDOW =
            Cluster.SWEEP_INTERVAL.multipliedBy(3).dividedBy(2);

    /** The limit above which a node counts as busy-looping. An idle node runs about five SQL statements per sweep. */
    private static final int MAX_STATEMENTS_PER_SWEEP = 12;

    /**
     * What each buffered message of a channel with a look-up may add to that limit, because it is polled. Its backoff
     * allows at most two offers per sweep.
     */
    private static final int MAX_STATEMENTS_PER_POLLED_MESSAGE = 20;

    /** The share of one processor that each of the plugin's threads may use, and again for each polled message. */
    private static final double MAX_LOAD = 0.2;

    /**
     * The number of test messages that a channel must deliver concurrently. An idle node allows more concurrent
     * deliveries than this on any channel without a concurrency limit.
     */
    private static final int CONCURRENT_PROBES = 3;

    private final Driver driver;
    private final Cluster cluster;
    private final Journal journal;

    IdleInvariant(Driver driver) {
        this.driver = driver;
        this.cluster = driver.cluster;
        this.journal = driver.journal;
    }

    void check() {
        if (driver.observer.require(this::wrongStreams) && grantsPermitsAndMemory()) {
            driver.observer.require(
                    () -> Stream.of(busyLoops(/* polled= */ 0), wrongStreams(), heldConnections(), heldCapacity())
                            .flatMap(List::stream)
                            .toList());
        }
    }

    /** Checks that the messages for which a look-up finds no receiver are polled without a busy loop. */
    void checkPolling() {
        driver.observer.require(() -> {
            long polled = journal.messages().stream()
                    .filter(message -> message.channel.spec.hasLookup() && !journal.hasReceiver(message.content))
                    .filter(message ->
                            message.is(MessageState.OPEN) || message.is(MessageState.WAITING, Reason.NO_MATCH))
                    .count();
            return polled == 0 ? List.of() : busyLoops(polled);
        });
    }

    List<Violation> wrongStreams() {
        List<Violation> found = new ArrayList<>();
        for (ChannelFacts channel : journal.channels()) {
            int configured = Cluster.NODES * channel.spec.streams();
            int open = openStreams(channel);
            if (open > configured || (open < configured && !channel.mayBeAtBacklog())) {
                found.add(channel.violation("has " + open + " open streams instead of " + configured + ", with "
                        + channel.count(MessageState.WAITING) + " rows waiting"));
            }
        }
        return found;
    }

    void checkUndeployed() {
        driver.observer.require(() -> journal.channels().stream()
                .filter(channel -> openStreams(channel) > 0)
                .map(channel -> channel.violation("keeps a stream after it was undeployed"))
                .toList());
    }

    private int openStreams(ChannelFacts channel) {
        return cluster.server.stats(channel.spec.key()).openStreams();
    }

    /**
     * Returns true if the nodes have leaked no concurrency permits or memory. Each channel must deliver a test message,
     * and one channel must deliver several at once. One message is so large that it needs all of a node's delivery
     * memory. Test runs reuse the nodes, so even a small leak eventually fails this check.
     */
    private boolean grantsPermitsAndMemory() {
        List<ChannelSpec> channels = journal.history.channels();
        ChannelSpec withHugeBody = channels.get(Math.floorMod(journal.history.seed(), channels.size()));
        List<MessageFacts> probes = new ArrayList<>();
        channels.forEach(channel ->
                probes.add(driver.publishProbe(channel, channel.equals(withHugeBody) ? Content.HUGE : 0, Fault.NONE)));
        Optional<ChannelSpec> uncapped = channels.stream()
                .filter(channel -> channel.cap() == 0 && channel.pauseAtBacklog() == 0 && !channel.equals(withHugeBody))
                .findFirst();
        if (uncapped.isPresent()) {
            ChannelSpec channel = uncapped.get();
            List<MessageFacts> concurrent = Stream.generate(() -> driver.publishProbe(channel, 0, Fault.HANGS))
                    .limit(CONCURRENT_PROBES)
                    .toList();
            probes.addAll(concurrent);
            driver.observer.require(() -> cluster.application.hangingSteps(channel)
                            >= concurrent.stream()
                                    .filter(probe -> !probe.deadLettered)
                                    .count()
                    ? List.of()
                    : List.of(journal.channel(channel)
                            .violation("runs only " + cluster.application.hangingSteps(channel)
                                    + " steps at once on idle nodes")));
            cluster.application.releaseAll();
        }
        return driver.observer.require(() -> probes.stream()
                .filter(ProgressInvariant::isOverdue)
                .map(probe -> probe.channel.violation("does not deliver " + probe + " on idle nodes"))
                .toList());
    }

    private List<Violation> heldConnections() {
        return cluster.pools().stream()
                .filter(pool -> pool.connectionsInUse() > 0)
                .map(pool -> Violation.ofCluster("an idle node holds database connections"))
                .toList();
    }

    private List<Violation> heldCapacity() {
        return cluster.nodes().stream()
                .filter(node -> !RuntimeInternals.hasIdleCapacity(node.pubsub))
                .map(node -> Violation.ofCluster("an idle node holds a permit or message memory"))
                .toList();
    }

    private List<Violation> busyLoops(long polled) {
        long begin = System.nanoTime();
        List<Long> statementsBefore = statements();
        Map<Thread, Long> cpuBefore = cpuNanos();
        Uninterruptibles.sleepUninterruptibly(QUIET_WINDOW);
        Map<Thread, Long> cpuAfter = cpuNanos();
        List<Long> statementsAfter = statements();
        double nanos = (double) (System.nanoTime() - begin);

        List<Violation> found = new ArrayList<>();
        for (int node = 0; node < Cluster.NODES; node++) {
            long perSweep = Math.round((statementsAfter.get(node) - statementsBefore.get(node))
                    / (nanos / Cluster.SWEEP_INTERVAL.toNanos()));
            if (perSweep > MAX_STATEMENTS_PER_SWEEP + MAX_STATEMENTS_PER_POLLED_MESSAGE * polled) {
                found.add(Violation.ofCluster(
                        "idle node " + node + " runs " + perSweep + " statements per sweep interval"));
            }
        }
        cpuAfter.forEach((thread, cpu) -> {
            if (cpu - cpuBefore.getOrDefault(thread, cpu) > MAX_LOAD * (1 + polled) * nanos) {
                found.add(Violation.ofCluster(
                        "thread " + thread.getName() + " is busy at " + List.of(thread.getStackTrace())));
            }
        });
        return found;
    }

    private List<Long> statements() {
        return cluster.pools().stream().map(CountingPool::statements).toList();
    }

    @SuppressWarnings("deprecation") // Thread.threadId() needs Java 19
    private static Map<Thread, Long> cpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("pubsub-"))
                .collect(Collectors.toMap(thread -> thread, thread -> threads.getThreadCpuTime(thread.getId())));
    }
}
