package io.github.flowablepubsub.crash;

import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.testdb.Database;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/**
 * A node in a child JVM, which a test can kill. The child exits when its standard input closes, so it never outlives
 * the test's JVM.
 */
public final class ChildNode implements AutoCloseable {

    /** The prefix that distinguishes the child JVM's notifications to the test from its log output. */
    public static final String SIGNAL = "@@ ";

    private final String name;
    private final Process process;
    private final List<String> signals = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    private ChildNode(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /**
     * Starts a JVM with {@link ChildMain}.
     *
     * @param hang the point at which the node blocks
     */
    static ChildNode start(String name, String endpoint, Database database, ChildMain.Hang hang, CrashNode.Role role) {
        return start(name, endpoint, database, hang, role, "384m");
    }

    /** Starts a child JVM with the given maximum heap size. The child exits if it runs out of memory. */
    static ChildNode start(
            String name, String endpoint, Database database, ChildMain.Hang hang, CrashNode.Role role, String heap) {
        return start(
                name,
                heap,
                ChildMain.class,
                name,
                endpoint,
                database.kind().name(),
                database.url(),
                hang.name(),
                Boolean.toString(role.subscriber()),
                Boolean.toString(role.jobs()),
                role.sweep().toString());
    }

    public static ChildNode start(String name, String heap, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // These flags speed up start-up. Skipping verification is safe: the test's JVM verifies the same
                // classes.
                "-XX:MetaspaceSize=256m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Xmx" + heap,
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            ChildNode child = new ChildNode(name, process);
            Thread reader = new Thread(child::read, "output of " + name);
            reader.setDaemon(true);
            reader.start();
            return child;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(SIGNAL)) {
                    signals.add(line.substring(SIGNAL.length()));
                } else {
                    log.add(line);
                }
            }
        } catch (IOException e) {
            log.add("Output ended: " + e);
        }
    }

    /** Returns the notifications that the child JVM has printed for the test, such as "started NAME". */
    List<String> signals() {
        return List.copyOf(signals);
    }

    /**
     * Waits until the child JVM has printed at least {@code count} distinct notifications that start with the prefix.
     */
    public void awaitSignals(String prefix, int count) {
        try {
            await(name + " to tell " + count + " times " + prefix)
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(60))
                    .failFast("it died", () -> !process.isAlive())
                    .until(() -> signals.stream()
                                    .filter(signal -> signal.startsWith(prefix))
                                    .distinct()
                                    .count()
                            >= count);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new AssertionError(String.join("\n", log), e);
        }
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    public void kill() {
        try {
            if (!process.destroyForcibly().waitFor(20, TimeUnit.SECONDS)) {
                throw new IllegalStateException(name + " does not die");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends the process a signal, such as STOP or CONT. */
    void send(String signal) {
        try {
            int code = new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                    .inheritIO()
                    .start()
                    .waitFor();
            if (code != 0) {
                throw new IllegalStateException("kill ended with " + code);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases the node's blocked threads. */
    void release() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the node's log lines that contain this text. */
    List<String> log(String text) {
        return log.stream().filter(line -> line.contains(text)).toList();
    }

    @Override
    public void close() {
        kill();
    }
}
