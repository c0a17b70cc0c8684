package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.FailureClassifier;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests the starter in a real application, with the model files in their usual classpath locations. */
class StarterTest {

    private final TestApp testApp = new TestApp();
    private final PubSubServer server = testApp.server;

    @AfterEach
    void stop() {
        testApp.close();
    }

    @Configuration(proxyBeanMethods = false)
    static class Billing {

        @Bean
        FailureClassifier billingOutages() {
            return failure -> {
                for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                    if (cause instanceof ConnectException) {
                        return FailureKind.INFRASTRUCTURE;
                    }
                }
                return null;
            };
        }

        @Bean
        Runnable billing() {
            return () -> {
                throw new UncheckedIOException(new ConnectException("The billing service is down"));
            };
        }
    }

    @Test
    void anApplicationBeanCanClassifyADeliveryErrorAsAnInfrastructureFailure() {
        try (ConfigurableApplicationContext app = testApp.run(Billing.class)) {
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString(
                            "p.bpmn20.xml",
                            """
                            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                              <process id="fails"><startEvent id="s"/><endEvent id="e"/>
                                <intermediateCatchEvent id="w"><extensionElements>
                                  <flowable:eventType>orderCompleted</flowable:eventType>
                                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                                </extensionElements></intermediateCatchEvent>
                                <serviceTask id="t" flowable:expression="${billing.run()}"/>
                                <sequenceFlow sourceRef="s" targetRef="w"/><sequenceFlow sourceRef="w" targetRef="t"/>
                                <sequenceFlow sourceRef="t" targetRef="e"/></process>
                            </definitions>
                            """)
                    .deploy();
            app.getBean(RuntimeService.class).startProcessInstanceByKey("fails", Map.of("auftragId", "9"));
            server.publish("replies", "{\"auftragId\": \"9\"}", Map.of());
            PubSubInboxService inbox = app.getBean(PubSubInboxService.class);
            await().until(() -> inbox.find(InboxFilter.UNFINISHED, 0, 1).messages().stream()
                    .anyMatch(message -> "INFRASTRUCTURE_FAILED".equals(message.reason())));
        }
    }

    @Test
    void deploysClasspathFilesAndDeliversWhetherMessageOrInstanceComesFirst() {
        try (ConfigurableApplicationContext app = testApp.run()) {
            RuntimeService processes = app.getBean(RuntimeService.class);
            TaskService tasks = app.getBean(TaskService.class);
            processes.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "1"));
            server.publish("replies", "{\"auftragId\": \"1\"}", Map.of());
            server.publish("replies", "{\"auftragId\": \"2\"}", Map.of());
            await().until(() -> tasks.createTaskQuery().count() == 1);
            server.awaitEmpty("completed-sub", Duration.ofSeconds(60));
            processes.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "2"));
            await().until(() -> tasks.createTaskQuery().count() == 2);
        }
    }

    @Test
    @Tag("extended")
    void healthIsDownWithinSecondsWhenPubSubRefusesTheSubscriptionAndUpAgainAfterwards() {
        try (ConfigurableApplicationContext app = testApp.run()) {
            HealthView health = new HealthView(app.getBean("flowablePubSubHealthIndicator"));
            await().until(() -> health.status().equals("UP"));
            server.failStreams("completed-sub", io.grpc.Status.PERMISSION_DENIED);
            await().atMost(Duration.ofSeconds(15)).until(() -> health.status().equals("DOWN"));
            assertThat(health.details().toString()).contains("connecting since", "PERMISSION_DENIED");
            server.heal("completed-sub");
            await().atMost(Duration.ofSeconds(60)).until(() -> health.status().equals("UP"));
        }
    }

    @Test
    void stoppingTheContextStopsTheConsumers() {
        ConfigurableApplicationContext app = testApp.run();
        PubSubEngineConfigurator plugin = app.getBean(PubSubEngineConfigurator.class);
        assertThat(plugin.runtime().consumers()).hasSize(1);
        app.close();
        assertThat(plugin.runtime().isRunning()).isFalse();
        assertThat(plugin.runtime().consumers()).isEmpty();
    }

    /**
     * Disables the plugin first on a new database, then on a database with deployed channels. The app's model files are
     * deployed even while the plugin is disabled.
     */
    @Test
    @Tag("extended")
    void thePluginCanBeDisabledAndEnabledAgainOnTheSameDatabase() {
        String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        try (ConfigurableApplicationContext app = testApp.run(database, "--flowable.pubsub.enabled=false")) {
            assertThat(app.getBeanProvider(PubSubLifecycle.class).getIfAvailable())
                    .isNull();
            assertThat(app.getBean(JdbcTemplate.class)
                            .queryForObject(
                                    "select count(*) from INFORMATION_SCHEMA.TABLES where TABLE_NAME like 'FLW_PUBSUB%'",
                                    Integer.class))
                    .isZero();
        }
        try (ConfigurableApplicationContext app = testApp.run(database)) {
            assertThat(app.getBean(PubSubEngineConfigurator.class).runtime().consumers())
                    .hasSize(1);
        }
        try (ConfigurableApplicationContext app = testApp.run(database, "--flowable.pubsub.enabled=off")) {
            assertThat(app.getBeanProvider(PubSubLifecycle.class).getIfAvailable())
                    .isNull();
        }
        assertThatThrownBy(() -> testApp.run("--flowable.pubsub.enabled=flase").close())
                .hasStackTraceContaining("flase");
        testApp.run("--flowable.eventregistry.enabled=false").close();
    }

    /** The engine comes from XML or the app's own code, and the service loader adds the plugin. */
    @Tag("extended")
    @Test
    void aSpringProcessEngineStartsEvenIfItIsBuiltWithoutSpringBoot() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        SpringProcessEngineConfiguration engine = new SpringProcessEngineConfiguration();
        engine.setEngineName("not-of-boot");
        engine.setDataSource(database);
        engine.setTransactionManager(new DataSourceTransactionManager(database));
        engine.setDatabaseSchemaUpdate("true");
        engine.buildProcessEngine().close();
    }

    /**
     * Start-up must not fail, because Flowable keeps a channel definition even after its file is removed from the app.
     */
    @Test
    @Tag("extended")
    void anUnresolvablePlaceholderInAnAlreadyDeployedChannelIsAHealthWarning_notAStartUpFailure() {
        String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        testApp.run(database).close();
        try (ConfigurableApplicationContext app =
                testApp.run(database, "--test.subscription=${nobody.sets.this}", "--flowable.pubsub.enabled=true")) {
            HealthView health = new HealthView(app.getBean("flowablePubSubHealthIndicator"));
            assertThat(String.valueOf(health.details().get("warnings")))
                    .contains("orderReplies", "nobody.sets.this", "undeploy");
        }
    }

    @Test
    void refusesToStartWithSettingsOutOfRange() {
        assertThatThrownBy(
                        () -> testApp.run("--flowable.pubsub.relay.threads=0").close())
                .hasStackTraceContaining("flowable.pubsub.relay.threads is 0, allowed: 1 to 256");
    }

    @Test
    void refusesToStartWithPropertiesThatItDoesNotKnow() {
        assertThatThrownBy(
                        () -> testApp.run("--flowable.pubsub.policy.ordre=none").close())
                .hasStackTraceContaining("flowable.pubsub.policy.ordre");
    }

    /**
     * The channel file sets no policy. Each option comes from the app's properties if set there, and otherwise from the
     * built-in defaults.
     */
    @Test
    void channelDefaultsComeFromApplicationProperties() {
        try (ConfigurableApplicationContext app = testApp.run(
                "--flowable.pubsub.policy.buffer.time-to-live=0s",
                "--flowable.pubsub.policy.events.orderCompleted.parking.on-no-match=discard",
                "--flowable.pubsub.consumer.max-outstanding-bytes=1MB")) {
            JdbcTemplate rows = app.getBean(JdbcTemplate.class);
            server.publish("replies", "{\"auftragId\": \"nobody\"}", Map.of());
            await().until(() -> rows.queryForList("select STATE_ || REASON_ from FLW_PUBSUB_INBOX", String.class)
                    .equals(List.of("DISCARDEDNO_MATCH")));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "policy.order=corelationKey | flowable.pubsub.policy.order = \"corelationKey\": is unknown, did you"
                        + " mean correlationKey?",
                "policy.buffer.time-to-live=soon | flowable.pubsub.policy.buffer.time-to-live",
                "policy.bufer.alarm-after=1h | flowable.pubsub.policy.bufer.alarm-after = \"1h\": unknown property, did you mean"
                        + " flowable.pubsub.policy.buffer.alarm-after?",
                "consumer.max-outstanding-bytes=0B | flowable.pubsub.consumer.max-outstanding-bytes = \"0B\": must be a number"
            })
    void refusesToStartWithInvalidChannelDefaults(String property, String message) {
        assertThatThrownBy(() -> testApp.run("--flowable.pubsub." + property).close())
                .hasStackTraceContaining(message);
    }

    @Test
    void refusesToStartIfAChannelFileHasAnUnresolvablePlaceholder() {
        assertThatThrownBy(() ->
                        testApp.run("--test.subscription=${nobody.sets.this}").close())
                .hasStackTraceContaining("nobody.sets.this");
    }

    @Test
    void theDefaultsOfTheSpringPropertiesEqualTheDefaultsOfPubSubSettings() {
        try (ConfigurableApplicationContext app = testApp.run()) {
            PubSubProperties properties = app.getBean(PubSubProperties.class);
            assertThat(properties.toSettings()).usingRecursiveComparison().isEqualTo(new PubSubSettings());
        }
    }
}
