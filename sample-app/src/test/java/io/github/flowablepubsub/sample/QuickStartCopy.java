package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;

/**
 * A copy of the quick start project, which a test edits, builds and starts as the manual says. The copy and its logs
 * remain in the {@code target} folder after the test.
 */
final class QuickStartCopy {

    private static final Pattern STEP = Pattern.compile("(add to|delete from): (\\S+)");
    private static final Pattern STARTED =
            Pattern.compile("Tomcat started on port (\\d+).*Started Application", Pattern.DOTALL);

    /** A running app. Closing it kills the process. */
    record Replica(Process process, URI address, Path log) implements AutoCloseable {
        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }

    private final Path folder;
    private final List<String> commands;
    private String profile = "production";

    QuickStartCopy(String name) throws IOException {
        folder = Path.of("target", name);
        commands = Manual.block("docs/deployment.md", "command: start").lines().toList();
        FileSystemUtils.deleteRecursively(folder);
        FileSystemUtils.copyRecursively(Path.of("../quick-start/src"), folder.resolve("src"));
        Files.copy(Path.of("../quick-start/pom.xml"), folder.resolve("pom.xml"));
    }

    /**
     * Edits the project as a manual page instructs: applies, in order, each code block that is marked with an
     * {@code add to} or {@code delete from} comment.
     */
    void follow(String page) throws IOException {
        List<Manual.Block> steps = Manual.blocks("docs/" + page).stream()
                .filter(block -> STEP.matcher(block.marker()).matches())
                .toList();
        assertThat(steps).as(page).isNotEmpty();
        for (Manual.Block step : steps) {
            String file = step.marker().split(": ", 2)[1];
            String block = step.text().replace("PROJECT", PubSubServer.PROJECT) + "\n";
            if (step.marker().startsWith("delete from")) {
                replace(file, Pattern.quote(block), "");
            } else if (file.equals("pom.xml")) {
                replace(file, "</dependencies>", block + "</dependencies>");
            } else {
                add(file, block);
            }
        }
    }

    void add(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void replace(String file, String regex, String replacement) throws IOException {
        String text = Files.readString(folder.resolve(file));
        assertThat(text).containsPattern(regex);
        Files.writeString(folder.resolve(file), text.replaceFirst(regex, replacement));
    }

    /**
     * Renames the app's Spring profile, both in the {@code application-PROFILE.properties} file name and in the start
     * command.
     */
    void renameProfile(String name) throws IOException {
        Path resources = folder.resolve("src/main/resources");
        Files.move(
                resources.resolve("application-" + profile + ".properties"),
                resources.resolve("application-" + name + ".properties"));
        profile = name;
    }

    void build(boolean withTests) throws IOException, InterruptedException {
        Path log = folder.resolve("build.log");
        Process maven = run(commands.get(0) + " -B -ntp -Dmaven.test.skip=" + !withTests, Map.of(), log);
        try {
            assertThat(maven.waitFor(15, TimeUnit.MINUTES))
                    .as("Maven has ended")
                    .isTrue();
            assertThat(maven.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            maven.destroy();
        }
    }

    Replica start(Map<String, String> environment) throws IOException {
        Path log = Files.createTempFile(folder, "replica", ".log");
        String command = commands.get(1).replace("=production", "=" + profile);
        Process app = run(command + " --server.address=127.0.0.1 --server.port=0", environment, log);
        try {
            await().atMost(Duration.ofMinutes(5))
                    .until(() -> !app.isAlive()
                            || STARTED.matcher(Files.readString(log)).find());
            String output = Files.readString(log);
            MatchResult started =
                    STARTED.matcher(output).results().findFirst().orElseThrow(() -> new IllegalStateException(output));
            return new Replica(app, URI.create("http://127.0.0.1:" + started.group(1)), log);
        } catch (IOException | RuntimeException e) {
            app.destroyForcibly();
            throw e;
        }
    }

    private Process run(String command, Map<String, String> environment, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command.split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        // Use only the C1 JIT compiler, because these JVMs exit before C2 would pay off.
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        return builder.start();
    }
}
