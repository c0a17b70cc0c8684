package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Tests when the JVM exits in an application with neither a web server nor an async executor. The tests look for
 * non-daemon threads, which keep a JVM running.
 */
@Tag("extended")
class KeepAliveTest {

    private final TestApp testApp = new TestApp();
    private final ThreadGroup threads = new ThreadGroup("worker");

    @AfterEach
    void stop() {
        testApp.close();
    }

    @Test
    void anAppThatConsumesMessagesKeepsItsJvmAliveUntilTheContextCloses() throws Exception {
        try (var app = runMain(TestApp.App.class)) {
            await().during(Duration.ofSeconds(1))
                    .until(() -> !nonDaemonThreads().isEmpty());
            assertThat(app.isRunning()).isTrue();
        }
        await().untilAsserted(() -> assertThat(nonDaemonThreads()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.pubsub.subscriber.enabled=false --flowable.pubsub.relay.enabled=false"
            })
    void aBatchJobThatConsumesNothingExits(String arguments) throws Exception {
        try (var app = runMain(TestApp.App.class, arguments.split(" "))) {
            await().untilAsserted(() -> assertThat(nonDaemonThreads()).isEmpty());
            assertThat(app.isRunning()).isTrue();
        }
    }

    /** A bean that throws in the last lifecycle phase of start-up, as a failed model check does. */
    static class FailingStart implements SmartLifecycle {

        @Override
        public void start() {
            throw new IllegalStateException("no start");
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    @Test
    void anAppWhoseStartUpFailsDoesNotKeepItsJvmAlive() {
        assertThatThrownBy(() -> runMain(FailingStart.class).close()).hasRootCauseMessage("no start");

        await().untilAsserted(() -> assertThat(nonDaemonThreads()).isEmpty());
    }

    private ConfigurableApplicationContext runMain(Class<?> beans, String... arguments) throws Exception {
        String[] all = Stream.concat(
                        Stream.of(
                                "--flowable.async-executor-activate=false",
                                "--flowable.async-history-executor-activate=false"),
                        Stream.of(arguments))
                .toArray(String[]::new);
        FutureTask<ConfigurableApplicationContext> main = new FutureTask<>(() -> testApp.run(beans, all));
        Thread thread = new Thread(threads, main, "main");
        thread.setDaemon(false);
        thread.start();
        thread.join();
        return main.get();
    }

    private List<Thread> nonDaemonThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon() && threads.parentOf(thread.getThreadGroup()))
                .toList();
    }
}
