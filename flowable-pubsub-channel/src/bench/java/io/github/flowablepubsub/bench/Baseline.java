package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubSettings;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a benchmark with the channel jar of an earlier release, then with this build, each in a JVM of its own. */
final class Baseline {
    private Baseline() {}

    static void compare(String benchmark, Path jar) throws IOException, InterruptedException, URISyntaxException {
        if (!Files.isRegularFile(jar)) {
            throw new IllegalArgumentException("-Dbench.baseline: there is no file " + jar.toAbsolutePath());
        }
        String ours = Path.of(PubSubSettings.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        List<String> current = Jvm.classPath();
        List<String> earlier = current.stream()
                .map(entry -> entry.equals(ours) ? jar.toString() : entry)
                .toList();
        if (benchmark.equals("relay")) {
            PairedRelayBench.compare(
                    Jvm.of(benchmark, earlier, PairedRelayBench.class),
                    Jvm.of(benchmark, current, PairedRelayBench.class));
            return;
        }
        System.out.println("\n#### baseline " + jar.getFileName());
        Jvm.run(benchmark, earlier);
        System.out.println("\n#### this build");
        Jvm.run(benchmark, current);
    }
}
