package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Controls an {@link EngineMain} in a JVM of its own. */
final class EngineProcess implements AutoCloseable {

    private final Release release;
    private final Process process;

    EngineProcess(Release release, PubSubServer pubSub) {
        this.release = release;
        ProcessBuilder java = release.java(EngineMain.class);
        java.environment().put("GOOGLE_CLOUD_PROJECT", PubSubServer.PROJECT);
        java.environment().put("PUBSUB_EMULATOR_HOST", pubSub.endpoint());
        try {
            process = java.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command, and returns how many messages this JVM has delivered. */
    int run(String command) throws IOException {
        process.outputWriter().append(command).append('\n').flush();
        await(release + " " + command)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(3))
                .until(() -> process.inputReader().ready() || !process.isAlive());
        String answer = process.inputReader().readLine();
        assertThat(answer).as(() -> contentOf(release.log(EngineMain.class))).isNotNull();
        return Integer.parseInt(answer);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
