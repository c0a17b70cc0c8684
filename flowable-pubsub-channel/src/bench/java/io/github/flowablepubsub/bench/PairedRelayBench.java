package io.github.flowablepubsub.bench;

import com.google.gson.Gson;
import io.github.flowablepubsub.bench.RelayBench.Round;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** The relays of two releases in alternating rounds. A machine's speed drifts by more than they differ, so each has a JVM that stays up. */
final class PairedRelayBench {
    private static final String RESULT = "round ";
    private static final Gson JSON = new Gson();
    private static final int THREADS = 4;
    private static final int INSTANCES = Settings.number("instances", 1000);

    private PairedRelayBench() {}

    static void compare(ProcessBuilder baseline, ProcessBuilder current) throws IOException, InterruptedException {
        List<Process> sides = List.of(
                baseline.redirectErrorStream(true).start(),
                current.redirectErrorStream(true).start());
        List<List<Round>> results = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = -RelayBench.WARM_UP / INSTANCES; round < Settings.number("rounds", 20); round++) {
            for (int turn = 0; turn < 2; turn++) {
                int side = Math.floorMod(round + turn, 2);
                Round result = round(sides.get(side));
                if (round >= 0) {
                    results.get(side).add(result);
                }
            }
        }
        Report report = new Report(
                "relay, " + THREADS + " threads",
                "side",
                "instances/s",
                "ratio",
                "rounds",
                Usage.HEADING,
                "ratio of CPU",
                "rounds");
        List<Round> base = results.get(0);
        for (int side = 0; side < 2; side++) {
            List<Round> rounds = results.get(side);
            double median = Stats.median(rates(rounds));
            List<Double> cpu = IntStream.range(0, rounds.size())
                    .mapToObj(i -> rounds.get(i).usage().cpuMillis()
                            / base.get(i).usage().cpuMillis())
                    .toList();
            report.row(
                    side == 0 ? "baseline" : "this build",
                    Stats.text("%.0f", median),
                    Stats.text("%.2f", median / Stats.median(rates(base))),
                    Stats.rounds(rates(rounds), "%.0f"),
                    Usage.sum(rounds.stream().map(Round::usage).toList()).perMessage(),
                    Stats.text("%.2f", Stats.median(cpu)),
                    side == 0 ? "" : Stats.rounds(cpu, "%.2f"));
            sides.get(side).getOutputStream().close();
            sides.get(side).waitFor();
        }
        report.note("The ratio of CPU, of JVM and database together, is the median of the rounds' ratios.");
        System.out.println(report.text());
    }

    private static List<Double> rates(List<Round> rounds) {
        return rounds.stream().map(round -> INSTANCES / round.seconds()).toList();
    }

    private static Round round(Process side) throws IOException {
        side.getOutputStream().write('\n');
        side.getOutputStream().flush();
        for (String line; (line = side.inputReader().readLine()) != null; ) {
            if (line.startsWith(RESULT)) {
                return JSON.fromJson(line.substring(RESULT.length()), Round.class);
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
                    System.out.println(
                            RESULT + JSON.toJson(RelayBench.ours(db, node, orders, countdown, new Counting())));
                }
            }
        }
    }
}
