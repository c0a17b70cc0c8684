package io.github.flowablepubsub.system.paths;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.system.paths.LoadedRun.Load;
import io.github.flowablepubsub.system.paths.Timetable.Order;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays random models with the same sequence of publish times and deadlines under each {@link Load}, on one node or two.
 * Each instance must take the path that it takes in an {@link UndisturbedEngine}.
 *
 * <ul>
 *   <li>{@code -Dpaths.seed=S}: the first seed
 *   <li>{@code -Dpaths.seeds=N}: how many consecutive seeds to run; one if only a seed is given
 *   <li>{@code -Dpaths.load=PAUSES}: the only load to play
 *   <li>{@code -Dpaths.database=POSTGRES}: the database to use instead of H2
 * </ul>
 */
@Tag("extended")
@Tag("slow")
class SamePathTest {

    private static final int DEFAULT_SEEDS = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Trail trail = new Trail();
    private final Deadlines deadlines = new Deadlines();
    private final UndisturbedEngine undisturbed = new UndisturbedEngine();
    private final Lab lab = Lab.start(
            TestDatabase.valueOf(System.getProperty("paths.database", "H2")).create(),
            Map.of("trail", trail, "deadlines", deadlines),
            settings -> settings,
            SamePathTest::configure);
    private final TestInbox inbox = new TestInbox(
                    lab.server, lab.node.engine.getProcessEngineConfiguration().getDataSource())
            .withTimeout(TIMEOUT);

    private static void configure(ProcessEngineConfigurationImpl engine) {
        engine.setIdGenerator(new StrongUuidGenerator());
        engine.setHistoryLevel(HistoryLevel.NONE);
        engine.setAsyncFailedJobWaitTime(1);
        engine.getAsyncExecutorConfiguration().setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(200));
        engine.getAsyncExecutorConfiguration().setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(200));
    }

    @AfterEach
    void close() {
        lab.close();
        undisturbed.close();
    }

    @TestFactory
    Stream<DynamicTest> eachInstanceTakesTheSamePathUnderEveryLoad() {
        for (String channel : Event.CHANNELS) {
            lab.server.createTopic(channel);
            lab.server.createSubscription(channel, channel);
        }
        lab.node.redeployEvents(Event.files());
        long first = Long.getLong("paths.seed", 1);
        int seeds = Integer.getInteger("paths.seeds", Long.getLong("paths.seed") == null ? DEFAULT_SEEDS : 1);
        return LongStream.range(first, first + seeds)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> play(seed)));
    }

    /** Every second load has two nodes, and the next seed swaps them. */
    private void play(long seed) {
        Timetable timetable = Timetable.of(seed);
        Map<Order, List<String>> expected = undisturbed.paths(timetable);
        assertThat(expected.values()).as("the undisturbed paths").anyMatch(path -> path.size() > 1);
        Map<RandomModel, String> definitions = new HashMap<>();
        timetable.models().forEach(model -> definitions.put(model, model.deployTo(lab.node.engine)));
        Seed played = new Seed(seed, timetable, expected, definitions);

        List<String> differences = new ArrayList<>(playLoads(played, List.of(lab.node)));
        try (Node second = lab.anotherNode()) {
            differences.addAll(playLoads(played, List.of(lab.node, second)));
        }
        if (!differences.isEmpty()) {
            throw new AssertionError("With -Dpaths.seed=" + seed + ":\n" + String.join("\n", differences));
        }
    }

    private record Seed(
            long number, Timetable timetable, Map<Order, List<String>> paths, Map<RandomModel, String> definitions) {

        List<String> pathOf(Order order) {
            return Objects.requireNonNull(paths.get(order));
        }
    }

    private List<String> playLoads(Seed seed, List<Node> nodes) {
        List<String> differences = new ArrayList<>();
        List<Load> loads = List.of(Load.values());
        for (Load load : loads) {
            int position = loads.indexOf(load);
            boolean chosen = System.getProperty("paths.load", load.name()).equals(load.name());
            if (chosen && Math.floorMod(seed.number() + position, 2) == nodes.size() - 1) {
                try {
                    new LoadedRun(lab, nodes, load, new Random(seed.number() * 0x9E3779B97F4A7C15L + position))
                            .play(seed.timetable(), seed.definitions(), trail, deadlines);
                    awaitEnd(seed);
                    seed.timetable().orders().stream()
                            .filter(order -> !hasItsPath(seed, order))
                            .forEach(order -> differences.add(describe(seed, order, load, nodes.size())));
                } finally {
                    inbox.resetWithInstances();
                    trail.clear();
                    deadlines.clear();
                }
            }
        }
        return differences;
    }

    private void awaitEnd(Seed seed) {
        try {
            Awaitility.await().pollDelay(Duration.ZERO).atMost(TIMEOUT).until(() -> {
                List<Order> others = seed.timetable().orders().stream()
                        .filter(order -> !hasItsPath(seed, order))
                        .toList();
                return others.isEmpty() || !others.stream().allMatch(order -> isOnItsWay(seed, order));
            });
        } catch (ConditionTimeoutException e) {
            // The caller reports the paths that are incomplete.
        }
        inbox.awaitIdle();
    }

    private boolean isOnItsWay(Seed seed, Order order) {
        List<String> path = trail.of(order.id());
        return path.size() < seed.pathOf(order).size() && seed.pathOf(order).containsAll(path);
    }

    private boolean hasItsPath(Seed seed, Order order) {
        return comparable(order, trail.of(order.id())).equals(comparable(order, seed.pathOf(order)));
    }

    private static List<String> comparable(Order order, List<String> path) {
        return order.model().hasDeadlineInBranch() ? path.stream().sorted().toList() : path;
    }

    private String describe(Seed seed, Order order, Load load, int nodes) {
        return """
                Order %s, with the load %s on %s nodes
                  model:       %s
                  timeline:    %s
                  undisturbed: %s
                  this run:    %s"""
                .formatted(
                        order.id(),
                        load,
                        nodes,
                        order.model(),
                        seed.timetable().timeline(order),
                        seed.pathOf(order),
                        trail.of(order.id()));
    }
}
