package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.PrometheusBeans;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.starter.fixtures.Trend;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** Checks the monitoring of the example in {@code docs/look-up.md}, whose orders may wait for two days. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LookupOverdueTest {

    private static final String PROCESS = KeepYourListenerTest.process("standard-order");
    private static final String GAUGE = "flowable_pubsub_instances_overdue{channel=\"orders\"}";

    @Import({ListenerApp.class, PrometheusBeans.class})
    static class Monitored {}

    private final TestApp app = new TestApp();
    private final ConfigurableApplicationContext node = app.run(
            Monitored.class,
            "--flowable.pubsub.relay.sweep-interval=100ms",
            "--flowable.check-process-definitions=false",
            "--flowable.eventregistry.deploy-resources=false",
            "--flowable.cmmn.deploy-resources=false");
    private final HealthView health = new HealthView(node.getBean("flowablePubSubHealthIndicator"));
    private final String channel = Manual.block("docs/look-up.md", "file: listener.channel");

    LookupOverdueTest() throws IOException {
        app.server.createSubscription("orders-sub", app.server.createTopic("orders"));
        var files = node.getBean(EventRepositoryService.class).createDeployment();
        String event = Manual.block("docs/look-up.md", "file: signed.event");
        Stream.of("placed", "signed", "shipped")
                .forEach(type -> files.addEventDefinition(type + ".event", event.replace("signed", type)));
        files.deploy();
    }

    @BeforeEach
    void deployTheExample() {
        deployProcess(PROCESS);
        deployChannel(channel);
    }

    @AfterAll
    void stop() {
        node.close();
        app.close();
    }

    @Test
    void anOrderWithoutItsSignatureRaisesInstanceOverdue() throws Exception {
        Promtool.assumeInstalled();
        String placed = app.server.publish("orders", "{\"type\": \"placed\", \"orderId\": \"4711\"}");
        new TestInbox(app.server, node.getBean(DataSource.class)).awaitState(placed, "DONE");
        Trend healthy = awaitOverdue(0);
        Clock clock = node.getBean(ProcessEngine.class)
                .getProcessEngineConfiguration()
                .getClock();

        clock.setCurrentTime(Date.from(Instant.now().plus(Duration.ofHours(49))));
        try {
            awaitOverdue(1).assertFires(healthy, "InstanceOverdue", 1, ChronoUnit.MINUTES);
            assertThat(health.details().get("warnings").toString()).contains("overdue instances of channel orders: 1");
            assertThat(health.details().get("notCounted")).isNull();
        } finally {
            clock.reset();
        }
    }

    @Test
    void aRenamedReceiveTaskIsReported() {
        PubSubInboxService inbox = node.getBean(PubSubInboxService.class);
        assertThat(inbox.checkModels()).isEmpty();

        deployProcess(PROCESS.replace("awaitShipment", "awaitParcel"));

        soon().untilAsserted(() -> assertThat(inbox.modelFindings())
                .extracting(ModelFinding::element)
                .containsExactly("awaitedAt.shipped"));
    }

    @Test
    void healthReportsAChannelWithoutAwaitedAtAsNotCounted() {
        deployChannel(channel.replaceAll("\"awaitedAt\".*", "").replace(", \"expectWithin\": \"P2D\"", ""));

        // A check that overlaps the deployment may name the channel before it has a count for it.
        soon().untilAsserted(() -> {
            Map<?, ?> details = health.details();
            assertThat(details.get("notCounted")).asString().contains("orders=", "add awaitedAt");
            assertThat(details.get("overdueInstances")).isEqualTo(Map.of("orders", 0L));
        });
    }

    private Trend awaitOverdue(double instances) {
        Map<String, Double> scrape = soon().until(
                        () -> Trend.parse(
                                node.getBean(PrometheusMeterRegistry.class).scrape()),
                        metrics -> metrics.getOrDefault(GAUGE, -1d) == instances);
        return new Trend(scrape, scrape);
    }

    private void deployProcess(String model) {
        node.getBean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn20.xml", model)
                .deploy();
    }

    private void deployChannel(String file) {
        node.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition("o.channel", file)
                .deploy();
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2));
    }
}
