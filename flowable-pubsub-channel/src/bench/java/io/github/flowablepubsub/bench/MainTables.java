package io.github.flowablepubsub.bench;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/**
 * Runs the benchmarks of docs/benchmarks.md, one after the other. They share a JVM, so only the first needs a long
 * warm-up.
 */
final class MainTables {

    /** The value of {@code -Dbench} that selects them. */
    static final String NAME = "main";

    /** Each benchmark's name, and the parameters in which it differs from the defaults. */
    private static final List<String> ROWS = List.of(
            "end-to-end models=catch messages=1000 rounds=6",
            "end-to-end models=catch messages=1000 rounds=6 warmUp=2000 workers=5 distances=1500",
            "end-to-end models=start,boot messages=1000 rounds=6 warmUp=6000 distances=500",
            "lookup messages=1000 rounds=6 warmUp=6000 distances=0,500",
            "own-inbox messages=1000 rounds=6 warmUp=2000 distances=0",
            "latency seconds=8 warmUp=2000",
            "relay threads=4 rounds=5 warmUp=3000",
            "slow warmUp=2000",
            "store rounds=5 outstanding=10000",
            "send messages=1000",
            "bulk-repair",
            "grown",
            "console");

    private MainTables() {}

    static void run() throws Exception {
        Properties given = (Properties) System.getProperties().clone();
        for (String row : ROWS) {
            System.out.println("\n#### " + row);
            List<String> words = Splitter.on(' ').splitToList(row);
            for (String parameter : words.subList(1, words.size())) {
                List<String> pair = Splitter.on('=').splitToList(parameter);
                System.getProperties().putIfAbsent("bench." + pair.get(0), pair.get(1));
            }
            Bench.run(Objects.requireNonNull(Bench.programs().get(words.get(0))));
            System.getProperties().keySet().removeIf(name -> isParameter(name) && !given.containsKey(name));
        }
    }

    private static boolean isParameter(Object property) {
        return property.toString().startsWith("bench.");
    }
}
