package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubSettings;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
        List<String> current = classPath();
        List<String> earlier = current.stream()
                .map(entry -> entry.equals(ours) ? jar.toString() : entry)
                .toList();
        if (benchmark.equals("relay")) {
            PairedRelayBench.compare(
                    jvm(benchmark, earlier, PairedRelayBench.class), jvm(benchmark, current, PairedRelayBench.class));
            return;
        }
        System.out.println("\n#### baseline " + jar.getFileName());
        run(benchmark, earlier);
        System.out.println("\n#### this build");
        run(benchmark, current);
    }

    private static List<String> classPath() throws URISyntaxException {
        if (!(Baseline.class.getClassLoader() instanceof URLClassLoader ofMaven)) {
            return List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        }
        List<String> entries = new ArrayList<>();
        for (URL url : ofMaven.getURLs()) {
            entries.add(Path.of(url.toURI()).toString());
        }
        return entries;
    }

    private static void run(String benchmark, List<String> classPath) throws IOException, InterruptedException {
        if (jvm(benchmark, classPath, Bench.class).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException(benchmark + " failed");
        }
    }

    private static ProcessBuilder jvm(String benchmark, List<String> classPath, Class<?> main) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("bench.") && !name.equals("bench.baseline"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(
                List.of("-Dbench=" + benchmark, "-cp", String.join(File.pathSeparator, classPath), main.getName()));
        return new ProcessBuilder(command);
    }
}
