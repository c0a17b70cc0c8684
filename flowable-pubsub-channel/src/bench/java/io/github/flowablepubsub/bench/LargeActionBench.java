package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.flowable.engine.RuntimeService;

/**
 * Measures the CPU time and memory of one action with many calls, for a small and a large size. Compares a look-up's
 * delivery with the same code on a thread of its own, where each call commits as in a plain subscriber.
 */
final class LargeActionBench {

    private static final int LARGE = Settings.number("size", 1000);
    private static final int SMALL = LARGE / 10;
    private static final int ROUNDS = Settings.number("rounds", 3);
    private static final double TARGET = 2;

    /** Starts the instances that an action of this size needs, and returns the action. */
    @FunctionalInterface
    private interface Task {
        Runnable prepare(int size) throws Exception;
    }

    /** Runs the code on another thread, because a {@link Meter} does not measure the thread that calls it. */
    @FunctionalInterface
    private interface Runner {
        void run(Runnable code) throws Exception;
    }

    private record Result(double cpuMillis, double keptMegabytes) {}

    private final Scenario scenario;
    private final ExecutorService subscriber;
    private final Node node;
    private final RuntimeService runtime;
    private volatile Runnable action;
    private int messages;

    private LargeActionBench(Scenario scenario, ExecutorService subscriber) {
        this.scenario = scenario;
        this.subscriber = subscriber;
        ReceiverLookup lookup = message -> Optional.of(Delivery.withoutInstance(action));
        node = OrderLookup.addNode(scenario, 10, lookup);
        runtime = node.engine.getRuntimeService();
    }

    static Report run(Postgres server) throws Exception {
        Report report = new Report(
                "one action with many calls: CPU ms of JVM and database, and MB of heap kept at its end",
                "task",
                "size",
                "action",
                "subscriber",
                "ratio",
                "rounds",
                "target: at most " + TARGET,
                "MB, action",
                "MB, subscriber");
        ExecutorService subscriber = Executors.newSingleThreadExecutor();
        try (Scenario scenario = new Scenario(server)) {
            LargeActionBench bench = new LargeActionBench(scenario, subscriber);
            bench.compare(report, "get and set a list in each instance", bench::changeEachInstance);
            bench.compare(report, "append to one list by get and set", bench::appendToOneList);
            bench.compare(report, "read one JSON value", bench::readOneJsonValue);
        } finally {
            subscriber.shutdown();
        }
        return report.note("Medians. The two sides take turns. One large round before only warms up.");
    }

    private Runnable changeEachInstance(int size) {
        List<String> instances =
                IntStream.range(0, size).mapToObj(i -> start(new ArrayList<>())).toList();
        return () -> instances.forEach(instance -> append(instance, "paid"));
    }

    private Runnable appendToOneList(int size) {
        String instance = start(new ArrayList<>());
        return () -> IntStream.range(0, size).forEach(i -> append(instance, "parcel " + i));
    }

    private Runnable readOneJsonValue(int size) throws ReflectiveOperationException {
        String items = IntStream.range(0, 1000)
                .mapToObj(i -> "{\"article\": \"A-" + i + "\", \"quantity\": 1}")
                .collect(Collectors.joining(",", "[", "]"));
        // By reflection, because the class of a JSON value depends on Flowable's version.
        Object mapper =
                node.configuration().getClass().getMethod("getObjectMapper").invoke(node.configuration());
        String instance =
                start(mapper.getClass().getMethod("readTree", String.class).invoke(mapper, items));
        return () -> IntStream.range(0, size).forEach(i -> runtime.getVariable(instance, "items"));
    }

    private String start(Object items) {
        return runtime.startProcessInstanceByKey("order", Map.of("items", items))
                .getId();
    }

    @SuppressWarnings("unchecked")
    private void append(String instance, String item) {
        List<String> items = (List<String>) runtime.getVariable(instance, "items");
        items.add(item);
        runtime.setVariable(instance, "items", items);
    }

    private void compare(Report report, String name, Task task) throws Exception {
        measure(task, LARGE, this::deliver);
        measure(task, LARGE, this::inSubscriber);
        for (int size : List.of(SMALL, LARGE)) {
            List<Result> ours = new ArrayList<>();
            List<Result> theirs = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                ours.add(measure(task, size, this::deliver));
                theirs.add(measure(task, size, this::inSubscriber));
                ratios.add(ours.get(round).cpuMillis() / theirs.get(round).cpuMillis());
            }
            report.row(
                    name,
                    size,
                    Stats.text("%.0f", median(ours).cpuMillis()),
                    Stats.text("%.0f", median(theirs).cpuMillis()),
                    Stats.text("%.2f", Stats.median(ratios)),
                    Stats.rounds(ratios, "%.2f"),
                    Report.verdict(Stats.median(ratios) <= TARGET),
                    Stats.text("%.1f", median(ours).keptMegabytes()),
                    Stats.text("%.1f", median(theirs).keptMegabytes()));
        }
    }

    private static Result median(List<Result> results) {
        return new Result(
                Stats.median(results.stream().map(Result::cpuMillis).toList()),
                Stats.median(results.stream().map(Result::keptMegabytes).toList()));
    }

    private Result measure(Task task, int size, Runner runner) throws Exception {
        Runnable calls = task.prepare(size);
        scenario.db.sql("analyze");
        AtomicLong kept = new AtomicLong();
        Meter meter = new Meter(scenario.db.postmaster());
        runner.run(() -> {
            long before = liveBytes();
            calls.run();
            kept.set(liveBytes() - before);
        });
        return new Result(meter.usage(1).cpuMillis(), kept.get() / 1e6);
    }

    /** The collector's threads are not part of the measured CPU time. */
    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private void deliver(Runnable code) throws InterruptedException {
        action = code;
        scenario.rate(List.of("message" + ++messages));
    }

    private void inSubscriber(Runnable code) throws Exception {
        subscriber.submit(code).get();
    }
}
