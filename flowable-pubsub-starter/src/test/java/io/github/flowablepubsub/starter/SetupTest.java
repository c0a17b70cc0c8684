package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneInMemProcessEngineConfiguration;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.spring.boot.eventregistry.EventRegistryServicesAutoConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** Tests that a misconfigured app reports the problem and how to fix it. */
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class SetupTest {

    private static final String NO_EXECUTOR = "--flowable.async-executor-activate=false";
    private static final String FAST_CHECKS = "--flowable.pubsub.relay.sweep-interval=100ms";

    private final TestApp testApp = new TestApp();

    @AfterEach
    void stop() {
        testApp.close();
    }

    @Test
    void logAndHealthReportThatThePluginIsOffIfTheEventRegistryIsDisabled(CapturedOutput log) {
        try (var app =
                testApp.run("--flowable.eventregistry.enabled=false", "--flowable.check-process-definitions=false")) {
            assertThat(log).contains("The Pub/Sub channel is off: flowable.eventregistry.enabled");
            assertThat(new HealthView(app.getBean("flowablePubSubHealthIndicator"))
                            .details()
                            .get("reason"))
                    .asString()
                    .contains("flowable.eventregistry.enabled");
        }
    }

    @Test
    void anOutboundChannelLogsAWarningOnlyIfTheAsyncExecutorIsOff(CapturedOutput log) {
        String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        try (var app = testApp.run(database)) {
            deployOutbound(app.getBean(EventRepositoryService.class), "stored");
        }
        assertThat(log).doesNotContain("async executor is off");

        try (var app = testApp.run(StartsItsExecutor.class, database, NO_EXECUTOR, FAST_CHECKS)) {
            deployOutbound(app.getBean(EventRepositoryService.class), "new");
            assertThat(log).doesNotContain("async executor is off");

            executor(app.getBean(ProcessEngine.class)).shutdown();
            await().untilAsserted(() -> assertThat(log).contains("Outbound channel new is deployed"));
        }
        assertThat(log)
                .containsOnlyOnce("Outbound channel stored is deployed, but the async executor is off")
                .containsOnlyOnce("Outbound channel new is deployed, but the async executor is off");
    }

    static class StartsItsExecutor {
        @Bean
        SmartInitializingSingleton startExecutor(ProcessEngine engine) {
            return executor(engine)::start;
        }
    }

    private static AsyncExecutor executor(ProcessEngine engine) {
        return engine.getProcessEngineConfiguration().getAsyncExecutor();
    }

    private static void deployOutbound(EventRepositoryService events, String key) {
        String channel =
                "{\"key\": \"%s\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"orders\"}";
        events.createDeployment()
                .addChannelDefinition(key + ".channel", channel.formatted(key))
                .deploy();
    }

    @Test
    void missingTablesAreLoggedWithTheirCreateScriptEvenIfSchemaUpdateIsNone(CapturedOutput log) {
        String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        testApp.run(database, "--flowable.pubsub.enabled=false").close();

        testApp.run(database, "--flowable.database-schema-update=none").close();

        assertThat(log).contains("database-schema-update is none. Run", "flowable.h2.create.pubsub.sql");
    }

    @Test
    void aBooleanPropertyWithTrailingWhitespaceTakesEffect() {
        try (var app = testApp.run(
                "--flowable.pubsub.embedded.enabled=true ",
                "--flowable.pubsub.embedded.port=0",
                "--flowable.pubsub.embedded.http-port=0")) {
            assertThat(app.getBeansOfType(LocalMode.class)).hasSize(1);
        }
    }

    static class OwnEngine {
        @Bean(destroyMethod = "close")
        ProcessEngine processEngine() {
            var configuration = new StandaloneInMemProcessEngineConfiguration();
            configuration.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            // Otherwise the service loader would add the plugin, which would connect to Pub/Sub with default settings.
            configuration.setEnableConfiguratorServiceLoader(false);
            return configuration.buildProcessEngine();
        }
    }

    static class OwnEngineWithPlugin {
        @Bean(destroyMethod = "close")
        ProcessEngine processEngine(PubSubEngineConfigurator pubSubEngineConfigurator) {
            var configuration = new StandaloneInMemProcessEngineConfiguration();
            configuration.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            configuration.addConfigurator(pubSubEngineConfigurator);
            return configuration.buildProcessEngine();
        }
    }

    @Test
    void anAppThatBuildsItsOwnEngineWithoutThePluginFailsStartUpWithAdviceThatFixesIt(CapturedOutput log) {
        String[] noOtherEngine = {
            "--flowable.app.enabled=false",
            "--flowable.cmmn.enabled=false",
            "--flowable.dmn.enabled=false",
            "--flowable.idm.enabled=false",
            "--spring.autoconfigure.exclude=" + EventRegistryServicesAutoConfiguration.class.getName()
        };
        assertThatThrownBy(() -> testApp.run(OwnEngine.class, noOtherEngine).close())
                .hasStackTraceContaining("configuration.addConfigurator(pubSubEngineConfigurator)");

        try (var app = testApp.run(OwnEngineWithPlugin.class, noOtherEngine)) {
            assertThat(app.getBean(PubSubEngineConfigurator.class).runtime().isRunning())
                    .isTrue();
        }
        assertThat(log).containsOnlyOnce("No channel of type pubsub is deployed yet");
    }

    @Test
    void anOwnProcessEngineBeanWithFlowablesFullStarterFailsStartUpWithAdviceToRemoveTheBean() {
        assumeTrue(ClassUtils.isPresent("org.flowable.app.engine.AppEngine", null), "needs the full starter");

        assertThatThrownBy(() -> testApp.run(OwnEngineWithPlugin.class).close())
                .hasStackTraceContaining("remove your own ProcessEngine bean");
    }

    /**
     * Simulates a Spring Boot DevTools restart, which shuts down an in-memory database before the engine. Closing the
     * engine then fails halfway.
     */
    @Test
    void closingAnAppStopsAllPluginThreadsEvenIfTheDatabaseIsGone() throws Exception {
        // The app's threads inherit this thread group, so the test can ignore the threads of other apps in this JVM.
        ThreadGroup threads = new ThreadGroup("app");
        FutureTask<ConfigurableApplicationContext> start = new FutureTask<>(testApp::run);
        new Thread(threads, start).start();

        try (var app = start.get()) {
            await().untilAsserted(() -> assertThat(pluginThreads(threads))
                    .anyMatch(name -> name.startsWith("pubsub-client"))
                    .contains("pubsub-scheduler", "pubsub-sweep"));
            new JdbcTemplate(app.getBean(DataSource.class)).execute("drop all objects");
        }

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(pluginThreads(threads)).isEmpty());
    }

    private static List<String> pluginThreads(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.parentOf(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> name.startsWith("pubsub-") && !name.startsWith("pubsub-server"))
                .toList();
    }
}
