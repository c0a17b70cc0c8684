package io.github.flowablepubsub.bench;

import java.io.IOException;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;

/** Runs the benchmarks of the first tables in docs/benchmarks.md, one after the other, each in a JVM of its own. */
final class MainTables {

    /** The value of {@code -Dbench} that selects them. */
    static final String NAME = "main";

    /** A benchmark, and the parameters in which its row differs from the defaults. */
    private record Row(String benchmark, Map<String, String> parameters) {}

    private static final List<Row> ROWS = List.of(
            new Row("end-to-end", Map.of("models", "catch")),
            new Row("end-to-end", Map.of("models", "catch", "workers", "5", "distances", "1500")),
            new Row("end-to-end", Map.of("models", "boot,start", "distances", "500")),
            new Row("relay", Map.of("threads", "4", "rounds", "5")),
            new Row("lookup", Map.of("distances", "0,500")),
            new Row("own-inbox", Map.of("distances", "0")),
            new Row("slow", Map.of()),
            new Row("store", Map.of("rounds", "5", "outstanding", "10000")),
            new Row("send", Map.of("messages", "1000")),
            new Row("latency", Map.of("seconds", "8")),
            new Row("grown", Map.of()));

    private MainTables() {}

    static void run() throws IOException, InterruptedException, URISyntaxException {
        for (Row row : ROWS) {
            System.out.println("\n#### " + row.benchmark());
            Jvm.run(row.benchmark(), row.parameters(), Jvm.classPath());
        }
    }
}
