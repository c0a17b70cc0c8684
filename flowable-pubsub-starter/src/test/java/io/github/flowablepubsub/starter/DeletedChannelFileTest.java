package io.github.flowablepubsub.starter;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause.Scope;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests releases that lack the file of a channel which Spring Boot has deployed to their database. */
@Tag("extended")
class DeletedChannelFileTest {

    private static final ChannelId PAYMENTS = new ChannelId("payments", "");

    private static final String WITH_DEADLINE = Models.definitions(
            "deadline",
            """
            <startEvent id="start"/>
            <receiveTask id="wait">%s</receiveTask>
            <boundaryEvent id="timeout" attachedToRef="wait">
              <timerEventDefinition><timeDuration>PT0S</timeDuration></timerEventDefinition>
            </boundaryEvent>
            <userTask id="remind"/>"""
                            .formatted(Models.eventOf("orderCompleted"))
                    + Models.flow("start", "wait")
                    + Models.flow("timeout", "remind"));

    private final TestApp app = new TestApp();
    private final String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @TempDir
    Path files;

    static class Metrics {
        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    @BeforeEach
    void createSubscriptions() {
        for (String name : List.of("payments", "kept", "uploaded", "bundled")) {
            app.server.createTopic(name);
            app.server.createSubscription(name, name);
        }
    }

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void aDeletedChannelIsNotPulledButDeliversWhatItHasStored_andOtherChannelsAreUnaffected() throws IOException {
        try (var node = release("kept", "payments", "trial:kept")) {
            node.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition("uploaded.channel", channel("uploaded", "uploaded"))
                    .deploy();
            // The files of an archive in the folder "processes" get the name of Spring Boot's deployment too.
            node.getBean(RepositoryService.class)
                    .createDeployment()
                    .name("SpringBootAutoDeployment")
                    .addString("bundled.channel", channel("bundled", "bundled"))
                    .deploy();
            // With an app engine, as on Flowable 7, only an app's archive can hold channels. This is what it leaves.
            if (node.containsBean("flowableAppEngine")) {
                node.getBean(EventRepositoryService.class)
                        .createDeployment()
                        .name("SpringBootAutoDeployment")
                        .parentDeploymentId("archive")
                        .addChannelDefinition("bundled.channel", channel("bundled", "bundled"))
                        .deploy();
            }
            // The channel "trial" is deployed last, and so takes over the subscription of "kept".
            sql(node).update("update FLW_CHANNEL_DEFINITION set CREATE_TIME_ = current_timestamp where KEY_ = 'trial'");
            await().until(() -> consumed(node).contains("trial"));
            pay("stored");
            await().until(() ->
                    sql(node).queryForList("select ID_ from FLW_PUBSUB_INBOX").size() == 1
                            && app.server.stats("payments").unacked() == 0);
        }

        try (var node = release("kept")) {
            assertThat(consumed(node)).containsExactlyInAnyOrder("kept", "uploaded", "bundled");
            startOrder(node, "order-fulfilment", "new");
            pay("new");
            startOrder(node, "order-fulfilment", "stored");

            await().until(() -> tasks(node, "stored") == 1);
            await().until(() -> !isUp(node));
            assertThat(runtime(node).unusableChannels()).containsOnlyKeys(PAYMENTS);
            assertThat(runtime(node).unusableChannels().get(PAYMENTS)).contains("no file");
            assertThat(app.server.stats("payments").unacked()).isOne();

            // A node of another release, or of another app, has the file.
            try (var other = release("kept", "payments")) {
                await().until(() -> tasks(other, "new") == 1 && isUp(node));
                assertThat(runtime(node).unusableChannels()).isEmpty();
                assertThat(consumed(node)).doesNotContain("payments");
            }

            await().until(() -> !isUp(node));
            Stream.of(Manual.block("docs/upgrading.md", "sql: undeploy").split(";"))
                    .forEach(statement -> sql(node).update(statement.replace("orderUpdates", "payments")));
            await().until(() -> runtime(node).unusableChannels().isEmpty()
                    && node.getBean(MeterRegistry.class)
                                    .find("flowable.pubsub.consumer.up")
                                    .tag("channel", "payments")
                                    .gauge()
                            == null);
        }
    }

    /** The new release may be withdrawn before any of its nodes consumes. */
    @Test
    void aRunningNodeConsumesTheChannelThatANewReleaseRenames_andSoDoesANodeThatDeploysNoFiles() throws IOException {
        try (var old = release("payments")) {
            release("renamed:payments").close();

            await().until(() -> consumed(old).equals(List.of("renamed")));
            startOrder(old, "order-fulfilment", "1");
            pay("1");
            await().until(() -> tasks(old, "1") == 1);
        }
        try (var worker = start("--flowable.eventregistry.deploy-resources=false")) {
            assertThat(consumed(worker)).containsExactly("renamed");
        }
    }

    @Test
    void aChannelThatWasPausedAndThenDeletedDoesNotHoldTimersForGood() throws IOException {
        try (var old = release("payments")) {
            runtime(old).inbox().pause(PAYMENTS, Scope.CONSUMPTION, "erika", "obsolete");
            old.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("deadline.bpmn", WITH_DEADLINE)
                    .deploy();
        }
        try (var node = release()) {
            startOrder(node, "deadline", "1");
            await().until(() -> sql(node)
                            .queryForList("select ID_ from ACT_RU_JOB where LOCK_OWNER_ = 'pubsub-timer-hold'")
                            .size()
                    == 1);

            // As ten minutes after the last consumer has stopped.
            sql(node).update("delete from FLW_PUBSUB_WATERMARK");

            await().until(() -> tasks(node, "1") == 1);
        }
    }

    /** Starts a release with these channels, each given as KEY or KEY:SUBSCRIPTION. */
    private ConfigurableApplicationContext release(String... channels) throws IOException {
        try (Stream<Path> previous = Files.list(files)) {
            for (Path file : previous.toList()) {
                Files.delete(file);
            }
        }
        Files.writeString(files.resolve("order.event"), Models.EVENT);
        for (int i = 0; i < channels.length; i++) {
            String key = channels[i].replaceFirst(":.*", "");
            // As Windows PowerShell saves a file. Its name differs from the key.
            Files.writeString(
                    files.resolve(i + ".channel"), channel(key, channels[i].replaceFirst(".*:", "")) + "\r\n", UTF_16);
        }
        return start("--flowable.eventregistry.resource-location=" + files.toUri());
    }

    private ConfigurableApplicationContext start(String property) {
        return app.run(
                Metrics.class,
                property,
                "--spring.datasource.url=" + database,
                "--flowable.pubsub.relay.sweep-interval=200ms",
                "--flowable.pubsub.model-check.ignore=WAIT_TAKES_MESSAGES:orderCompleted",
                "--flowable.process.async.executor.default-timer-job-acquire-wait-time=200ms");
    }

    private static String channel(String key, String subscription) {
        return Models.channel(key, subscription, "{}", Lab.FIXED, "");
    }

    private void pay(String order) {
        app.server.publish("payments", Models.completion(order, 1));
    }

    private static PubSubRuntime runtime(ConfigurableApplicationContext node) {
        return node.getBean(PubSubEngineConfigurator.class).runtime();
    }

    private static JdbcTemplate sql(ConfigurableApplicationContext node) {
        return new JdbcTemplate(node.getBean(DataSource.class));
    }

    private static List<String> consumed(ConfigurableApplicationContext node) {
        return runtime(node).consumers().stream()
                .map(consumer -> consumer.channel().key())
                .toList();
    }

    private static boolean isUp(ConfigurableApplicationContext node) {
        return node.getBean(MeterRegistry.class)
                        .get("flowable.pubsub.consumer.up")
                        .tag("channel", "payments")
                        .gauge()
                        .value()
                == 1;
    }

    private static void startOrder(ConfigurableApplicationContext node, String process, String order) {
        node.getBean(RuntimeService.class).startProcessInstanceByKey(process, order, Map.of("auftragId", order));
    }

    private static long tasks(ConfigurableApplicationContext node, String order) {
        return node.getBean(TaskService.class)
                .createTaskQuery()
                .processInstanceBusinessKey(order)
                .count();
    }
}
