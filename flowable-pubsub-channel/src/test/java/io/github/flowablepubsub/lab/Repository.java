package io.github.flowablepubsub.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The project's own files. Build output is left out: it can hold the sources of an earlier release. */
public final class Repository {

    /** Tests run in their module's directory, and benchmarks may run in the root. */
    public static final Path ROOT = Path.of(Files.isDirectory(Path.of("flowable-pubsub-channel")) ? "" : "..")
            .toAbsolutePath()
            .normalize();

    private static final Set<String> GENERATED = Set.of("target", "node_modules", ".temp", ".git");

    private Repository() {}

    public static List<Path> files(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(
                            entry -> !GENERATED.contains(entry.getFileName().toString()))
                    .flatMap(entry -> Files.isDirectory(entry) ? files(entry).stream() : Stream.of(entry))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
