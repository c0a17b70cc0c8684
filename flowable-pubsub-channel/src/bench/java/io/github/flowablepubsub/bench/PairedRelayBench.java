package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** The relays of two releases in alternating rounds. A machine's speed drifts by more than they differ, so each has a JVM that stays up. */
final class PairedRelayBench {
    private static final String RATE = "rate ";
    private static final int THREADS = 4;
    private static final int INSTANCES = Settings.number("instances", 1000);

    private PairedRelayBench() {}

    static void compare(ProcessBuilder baseline, ProcessBuilder current) throws IOException, InterruptedException {
        List<Process> sides = List.of(
                baseline.redirectErrorStream(true).start(),
                current.redirectErrorStream(true).start());
        List<List<Double>> rates = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = -RelayBench.WARM_UP / INSTANCES; round < Settings.number("rounds", 20); round++) {
            for (int turn = 0; turn < 2; turn++) {
                int side = Math.floorMod(round + turn, 2);
                double rate = round(sides.get(side));
                if (round >= 0) {
                    rates.get(side).add(rate);
                }
            }
        }
        Report report = new Report("relay, " + THREADS + " threads", "side", "instances/s", "ratio", "rounds");
        for (int side = 0; side < 2; side++) {
            double median = Stats.median(rates.get(side));
            report.row(
                    side == 0 ? "baseline" : "this build",
                    Stats.text("%.0f", median),
                    Stats.text("%.2f", median / Stats.median(rates.get(0))),
                    Stats.rounds(rates.get(side), "%.0f"));
            sides.get(side).getOutputStream().close();
            sides.get(side).waitFor();
        }
        System.out.println(report.text());
    }

    private static double round(Process side) throws IOException {
        side.getOutputStream().write('\n');
        side.getOutputStream().flush();
        for (String line; (line = side.inputReader().readLine()) != null; ) {
            if (line.startsWith(RATE)) {
                return Double.parseDouble(line.substring(RATE.length()));
            }
            System.out.println(line);
        }
        throw new IllegalStateException("One side has ended");
    }

    /** One side: a round for each byte of its standard input. */
    public static void main(String[] args) throws Exception {
        AtomicReference<Countdown> countdown = new AtomicReference<>();
        PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings("127.0.0.1:1")
                .setRelayThreads(THREADS)
                .setSubscriberEnabled(false)
                .setMeasures(Node.done(key -> countdown.get().one())));
        try (Postgres server = Postgres.start()) {
            Db db = server.create();
            try (Node node = Node.start(db.pool(THREADS + 6), plugin).deploy(Models.CHANNEL)) {
                for (int round = 0; System.in.read() >= 0; round++) {
                    String prefix = "r" + round + "-";
                    List<String> orders = IntStream.range(0, INSTANCES)
                            .mapToObj(i -> prefix + i)
                            .toList();
                    System.out.println(RATE
                            + INSTANCES
                                    / RelayBench.ours(db, node, orders, countdown, new Counting())
                                            .seconds());
                }
            }
        }
    }
}
