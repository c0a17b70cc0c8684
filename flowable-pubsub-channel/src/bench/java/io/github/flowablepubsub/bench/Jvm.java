package io.github.flowablepubsub.bench;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts further JVMs with the benchmarks' settings. */
final class Jvm {
    private Jvm() {}

    /** Returns the class path of the benchmarks, also when they run inside Maven. */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> classPath() throws URISyntaxException {
        if (!(Jvm.class.getClassLoader() instanceof URLClassLoader ofMaven)) {
            return List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        }
        List<String> entries = new ArrayList<>();
        for (URL url : ofMaven.getURLs()) {
            entries.add(Path.of(url.toURI()).toString());
        }
        return entries;
    }

    static boolean isMavens() {
        return Jvm.class.getClassLoader() instanceof URLClassLoader;
    }

    /** Runs a benchmark in a new JVM, and waits for it. */
    static void run(String benchmark, List<String> classPath) throws IOException, InterruptedException {
        if (of(benchmark, classPath, Bench.class).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException(benchmark + " failed");
        }
    }

    static ProcessBuilder of(String benchmark, List<String> classPath, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("bench.") && !name.equals("bench.baseline"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(
                List.of("-Dbench=" + benchmark, "-cp", String.join(File.pathSeparator, classPath), main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }
}
