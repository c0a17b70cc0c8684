package io.github.flowablepubsub.system;

import com.google.common.base.Throwables;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs randomly generated scenarios (see {@code History}) on two nodes. Then ends the simulated faults, and checks
 * {@link OutcomeInvariant}, {@link OrderInvariant}, {@link ProgressInvariant}, {@link IdleInvariant}, {@link YieldInvariant} and the
 * {@link Outbox}. A seed determines the steps but not the threads' timing, so reproducing a race may take several runs.
 * Every fifteenth seed also runs an {@link OrderStream}, as many a {@link TimeoutRace}, a {@link BranchRace}, a
 * {@link SignalRace}, a {@link CancellationRace}, {@link ReusedKeys}, {@link KilledNodes}, a {@link RenamedField}, an
 * {@link UnreadableOldVersion}, a {@link SlowChannel}, {@link OutageDeadlines} and a {@link LateEventRace}, every fourth seed a scenario with plain BPMN messages
 * ({@link MessageModel}), and every sixth seed one with a look-up ({@link LookupModel}).
 *
 * <ul>
 *   <li>{@code -Dsystem.seed=S}: the first seed
 *   <li>{@code -Dsystem.histories=N}: how many consecutive seeds to run; one if only a seed is given
 *   <li>{@code -Dsystem.database=POSTGRES}: the database to use instead of H2
 *   <li>{@code -Dsystem.timeout=SECONDS}: how long to wait for an expected outcome
 * </ul>
 */
@Tag("extended")
class SystemTest {
    private static final int DEFAULT_HISTORIES = 30;
    private static final int HISTORIES_PER_STREAM = 15;
    private static final int HISTORIES_PER_MESSAGE_HISTORY = 4;
    private static final int HISTORIES_PER_LOOKUP_HISTORY = 6;

    private final TestDatabase database = database();

    /** Reused for all seeds, because building the engines takes longer than running a scenario. */
    private @Nullable Cluster cluster;

    TestDatabase database() {
        return TestDatabase.valueOf(System.getProperty("system.database", "H2"));
    }

    int defaultHistories() {
        return DEFAULT_HISTORIES;
    }

    @TestFactory
    Stream<DynamicTest> theGuaranteesHoldInRandomCombinationsOfFeaturesAndFaults() {
        return seeds().mapToObj(seed ->
                DynamicTest.dynamicTest("seed " + seed, () -> play(HistoryGenerator.generate(seed, Routing.EVENTS))));
    }

    @TestFactory
    Stream<DynamicTest> theGuaranteesHoldWithMessageNamesAndBusinessKeys() {
        return seeds().filter(seed -> seed % HISTORIES_PER_MESSAGE_HISTORY == 1)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> play(HistoryGenerator.generate(seed, Routing.BPMN_MESSAGES))));
    }

    @TestFactory
    Stream<DynamicTest> theGuaranteesHoldWithALookup() {
        return seeds().filter(seed -> seed % HISTORIES_PER_LOOKUP_HISTORY == 2)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> play(HistoryGenerator.generate(seed, Routing.LOOKUP))));
    }

    @TestFactory
    Stream<DynamicTest> nothingStarvesInASteadyStreamOfOrders() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 0)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> playStream(seed)));
    }

    @TestFactory
    Stream<DynamicTest> noInstanceStaysLockedWhenMessagesMeetTimers() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 1)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(TimeoutRace::deployModels, nodes -> new TimeoutRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> onlyUnpaidOrdersAreCancelledWhenDeadlinesPassDuringAPause() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 8)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> {
                    try (Cluster own =
                            new Cluster(database.create(), Cluster.SWEEP_INTERVAL, /* defaultLockTimes= */ true)) {
                        TimeoutRace.deployModels(own.node(0));
                        new PausedDeadlines(own, seed, seed % 2 == 0 ? "afterStore" : "afterCorrelation").play();
                    }
                }));
    }

    @TestFactory
    Stream<DynamicTest> onlyUnpaidOrdersAreCancelledWhenDeadlinesPassDuringADatabaseOutage() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 10)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(TimeoutRace::deployModels, nodes -> new OutageDeadlines(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noCancellationOvertakesAPaymentOnASlowChannel() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 14)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(SlowChannel::deployModels, nodes -> new SlowChannel(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noInstanceIsLeftWithoutATokenUnreported() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 2)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(BranchRace::deployModels, nodes -> new BranchRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> anEventIsBookedOnceIfItsSenderIsRolledBack() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 12)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new RolledBackSends(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> aPaymentIsBookedOnceIfItsPublisherRetries() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 3)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(
                                PublisherRetries::deployModels, nodes -> new PublisherRetries(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> theWorkThatACancellationDropsIsReported() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 3)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(
                                CancellationRace::deployEvent, nodes -> new CancellationRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> anOrderGoesOnIfAMessageAndASignalEndItsLastBranches() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 4)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(SignalRace::deployModels, nodes -> new SignalRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> aBulkRetryKeepsEachKeysSequence_andNoResendVanishes() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 11)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new BulkRetryRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noOrderBooksNullIfItsFieldIsRenamedWhileItWaits() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 9)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new RenamedField(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noPaymentOrValueIsLostOrUsedTwice() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 9)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new LossyModels(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> anUnreadableOldVersionHoldsUpOnlyItsOwnOrders() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 5)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(node -> {}, nodes -> new UnreadableOldVersion(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noOrderStartsTwiceIfItsEventIsDeployedDuringItsDelivery() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 6)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new LateEventRace(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> aTenantsChannelBooksOnlyItsOwnOrders() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 6)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed, () -> playRace(node -> {}, nodes -> new TenantChannels(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> noLeftoverReachesTheNextInstanceOfItsKey() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 13)
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> playRace(ReusedKeys::deployModels, nodes -> new ReusedKeys(nodes, seed).play())));
    }

    @TestFactory
    Stream<DynamicTest> onlyInterruptedStepsBeginAgainIfANodeIsKilled() {
        return seeds().filter(seed -> seed % HISTORIES_PER_STREAM == 7)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> {
                    try (Cluster own =
                            new Cluster(database.create(), Cluster.SWEEP_INTERVAL, /* defaultLockTimes= */ true)) {
                        KilledNodes.deployModels(own.node(0));
                        new KilledNodes(own, seed).play();
                    }
                }));
    }

    private LongStream seeds() {
        long first = Long.getLong("system.seed", 1);
        int histories =
                Integer.getInteger("system.histories", Long.getLong("system.seed") == null ? defaultHistories() : 1);
        return LongStream.range(first, first + histories);
    }

    private void playStream(long seed) {
        if (cluster == null) {
            // Sweeps only every ten minutes, because a sweep would deliver a starved message and hide the bug.
            cluster = new Cluster(database.create(), Duration.ofMinutes(10));
            OrderStream.deployModels(cluster.node(0));
        }
        try {
            new OrderStream(cluster, seed).play();
        } catch (RuntimeException | AssertionError e) {
            closeCluster();
            throw e;
        }
    }

    private void playRace(Consumer<Node> deployModels, Consumer<Cluster> race) {
        if (cluster == null) {
            cluster = new Cluster(database.create(), Cluster.SWEEP_INTERVAL);
            deployModels.accept(cluster.node(0));
        }
        try {
            race.accept(cluster);
        } catch (RuntimeException | AssertionError e) {
            closeCluster();
            throw e;
        }
    }

    private void play(History history) {
        if (cluster == null) {
            cluster = new Cluster(database.create(), Cluster.SWEEP_INTERVAL);
        }
        Journal journal = new Journal(history);
        try (HistoryRun run = new HistoryRun(cluster, journal)) {
            // Needs a preemptive timeout: hanging steps can block a call indefinitely, for example by holding all
            // connections.
            Assertions.assertTimeoutPreemptively(Observer.TIMEOUT.multipliedBy(5), run::play);
        } catch (RuntimeException | AssertionError e) {
            journal.report(
                    Violation.ofCluster("the history could not be played: " + Throwables.getStackTraceAsString(e)));
        }
        if (!journal.violations().isEmpty()) {
            // Discards the cluster, so that nodes damaged by this failure do not fail the next seed.
            closeCluster();
            throw new AssertionError(FailureReport.of(journal, database));
        }
    }

    @AfterEach
    void closeCluster() {
        Cluster closing = cluster;
        cluster = null;
        if (closing != null) {
            closing.close();
        }
    }
}
