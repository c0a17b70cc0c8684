package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.PrometheusBeans;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the health status and metrics of a node that is running but delivers no messages. */
@Tag("extended")
class RelayHealthTest {
    private final TestApp testApp = new TestApp();

    @AfterEach
    void stop() {
        testApp.close();
    }

    private static HealthView health(ConfigurableApplicationContext app) {
        return new HealthView(app.getBean("flowablePubSubHealthIndicator"));
    }

    private static Double gauge(ConfigurableApplicationContext app, String name, String... tags) {
        Gauge gauge = app.getBean(MeterRegistry.class)
                .find("flowable.pubsub." + name)
                .tags(tags)
                .gauge();
        return gauge == null ? null : gauge.value();
    }

    @Test
    void healthIsDownWhileTheRelayKeepsFailing() {
        try (var app = testApp.run(PrometheusBeans.class, "--flowable.pubsub.relay.sweep-interval=200ms")) {
            JdbcTemplate sql = app.getBean(JdbcTemplate.class);
            sql.execute("alter table FLW_PUBSUB_INBOX rename column FAILED_SINCE_ to GONE_");
            testApp.server.publish("replies", "{\"auftragId\": \"1\"}");
            await().until(() -> health(app).status().equals("DOWN"));
            assertThat(health(app).details().toString()).contains("the relay keeps failing", "FAILED_SINCE_");
            assertThat(gauge(app, "relay.up")).isZero();

            sql.execute("alter table FLW_PUBSUB_INBOX rename column GONE_ to FAILED_SINCE_");
            await().until(() -> health(app).status().equals("UP"));
        }
    }

    @Test
    void theRelayAddsThreadsWhenDeliveriesHang_andMetricsAndHealthCountThoseDeliveries() {
        CountDownLatch service = new CountDownLatch(1);
        try (var app = testApp.run(PrometheusBeans.class, "--flowable.pubsub.relay.stuck-after=2s")) {
            app.getBeanFactory().registerSingleton("service", (JavaDelegate)
                    execution -> Uninterruptibles.awaitUninterruptibly(service));
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString(
                            "p.bpmn20.xml",
                            Models.chain(
                                    "slow",
                                    Models.catchEvent("wait", "orderCompleted"),
                                    Models.service("bill", "service")))
                    .deploy();
            for (int i = 0; i < 6; i++) {
                app.getBean(RuntimeService.class).startProcessInstanceByKey("slow", Map.of("auftragId", "A" + i));
                testApp.server.publish("replies", "{\"auftragId\": \"A" + i + "\"}");
            }
            await().untilAsserted(
                            () -> assertThat(gauge(app, "deliveries.stuck")).isEqualTo(6));
            assertThat(health(app).details().toString()).contains("stuck deliveries: 6", "activity bill");
            service.countDown();
        }
    }

    @Test
    void healthNamesAHangingLookup() {
        CountDownLatch service = new CountDownLatch(1);
        try (var app = testApp.run(PrometheusBeans.class, "--flowable.pubsub.relay.stuck-after=5s")) {
            app.getBeanFactory().registerSingleton("orders", (ReceiverLookup) message -> {
                Uninterruptibles.awaitUninterruptibly(service);
                return Optional.empty();
            });
            testApp.server.createSubscription("found-sub", testApp.server.createTopic("found"));
            String lookup = ", \"receiverDelegateExpression\": \"${orders}\"";
            app.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addString("found.channel", Models.channel("found", "found-sub", "{}", Lab.FIXED, lookup))
                    .deploy();
            testApp.server.publish("found", "{\"auftragId\": \"1\"}");

            String details = await().until(() -> health(app).details().toString(), text -> text.contains("stuck del"));
            service.countDown();

            assertThat(details).contains("in the look-up ${orders}").doesNotContain("at activity");
        }
    }

    @Test
    void aDeployedChannelThatCannotBeUsedIsReportedAsDown() {
        String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        String deployment;
        try (var app = testApp.run(database, "--gone=other-sub")) {
            deployment = app.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition("c.channel", Models.channel("broken", "${gone}", "{}", Lab.FIXED, ""))
                    .deploy()
                    .getId();
        }
        try (var app = testApp.run(PrometheusBeans.class, database)) {
            assertThat(gauge(app, "consumer.up", "channel", "broken")).isZero();
            assertThat(gauge(app, "consumer.paused", "channel", "orderReplies")).isZero();
            app.getBean(EventRepositoryService.class).deleteDeployment(deployment);
            await().until(() -> gauge(app, "consumer.up", "channel", "broken") == null);
        }
    }

    @Test
    void healthReportsAPullStreamThatStalledWithMessagesPending_butNotAnIdleStream() {
        try (var app = testApp.run("--flowable.pubsub.subscriber.max-silence=3s")) {
            PubSubRuntime runtime = app.getBean(PubSubEngineConfigurator.class).runtime();
            String subscription = runtime.consumers().get(0).subscription();
            await().until(() -> testApp.server.stats(subscription).streamsOpened() > 1);
            testApp.server.publish("replies", "{\"auftragId\": \"1\"}");
            await().until(() -> runtime.consumers().get(0).stored() == 1);
            assertThat(health(app).details().toString()).doesNotContain("lastStall");

            testApp.server.muteStreams(subscription);
            testApp.server.publish("replies", "{\"auftragId\": \"2\"}");

            await().until(() -> runtime.consumers().get(0).stored() == 2);
            assertThat(health(app).details().toString()).contains("lastStall");
            assertThat(health(app).status()).isEqualTo("UP");
        }
    }
}
