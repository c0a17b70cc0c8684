package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ObjectArrays;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.starter.fixtures.PrometheusBeans;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.starter.fixtures.Trend;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** The shipped alert rules and dashboard use only metrics that exist. */
class AlarmsTest {

    private static final Path DASHBOARD = Path.of("..", "docs", "alarms", "flowable-pubsub.dashboard.json");
    private static final Pattern NAME = Pattern.compile("flowable_pubsub_[a-z_]+");

    private static final String FAILING =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="fails"><startEvent id="s"/><endEvent id="e"/>
                <intermediateCatchEvent id="w"><extensionElements>
                  <flowable:eventType>orderCompleted</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="t" flowable:expression="${doesNotExist}"/>
                <sequenceFlow sourceRef="s" targetRef="w"/><sequenceFlow sourceRef="w" targetRef="t"/>
                <sequenceFlow sourceRef="t" targetRef="e"/></process>
            </definitions>
            """;

    private static Set<String> namesIn(Path file) throws IOException {
        return NAME.matcher(Files.readString(file))
                .results()
                .map(match -> match.group())
                .filter(name -> !name.equals("flowable_pubsub_"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> namesIn(String scrape) {
        return scrape.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .collect(Collectors.toSet());
    }

    /** Some metrics appear only on first use, so the test has one message delivered, one parked and one fail. */
    @Test
    @Tag("extended")
    void everyMetricThatTheAlertRulesAndDashboardUseIsExportedToPrometheus() throws IOException {
        Set<String> asked = new TreeSet<>(namesIn(Promtool.RULES));
        asked.addAll(namesIn(DASHBOARD));
        assertThat(asked).hasSizeGreaterThan(15);
        try (TestApp testApp = new TestApp();
                ConfigurableApplicationContext app = testApp.run(
                        PrometheusBeans.class,
                        "--flowable.pubsub.policy.buffer.time-to-live=0s",
                        "--flowable.pubsub.relay.sweep-interval=100ms",
                        "--flowable.pubsub.policy.expect-within=1ms")) {
            PrometheusMeterRegistry registry = app.getBean(PrometheusMeterRegistry.class);
            deploy(app, FAILING);
            app.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition(
                            "out.channel",
                            "{\"key\": \"out\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"out\"}")
                    .deploy();
            RuntimeService processes = app.getBean(RuntimeService.class);
            processes.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "1"));
            processes.startProcessInstanceByKey("fails", Map.of("auftragId", "2"));
            for (String auftragId : new String[] {"1", "2", "nobody"}) {
                testApp.server.publish("replies", "{\"auftragId\": \"" + auftragId + "\"}", Map.of());
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(namesIn(registry.scrape())).containsAll(asked));
            app.getBean(PubSubInboxService.class)
                    .pause(new ChannelId("orderReplies", ""), ChannelPause.Scope.DELIVERY, "erika", "maintenance");
            await().untilAsserted(() -> assertThat(registry.scrape())
                    .contains(
                            "flowable_pubsub_instances_overdue{channel=\"orderReplies\"} 1.0",
                            "flowable_pubsub_channel_paused{channel=\"orderReplies\"} 1.0"));
        }
    }

    @Test
    @Tag("extended")
    void renamingAProcessRaisesAnAlert_untilTheOldProcessIdNoLongerStartsOnTheEvent() throws Exception {
        Promtool.assumeInstalled();
        String start =
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>orderCompleted</flowable:eventType>
                </extensionElements></startEvent>
                """;
        try (TestApp testApp = new TestApp();
                ConfigurableApplicationContext app = testApp.run(
                        PrometheusBeans.class,
                        "--flowable.cmmn.deploy-resources=false",
                        "--flowable.pubsub.model-check.mode=warn")) {
            Trend healthy = awaitModelErrors(app, 0);
            // Delete the test app's auto-deployed process, which waits for the same event and would cause a second
            // model error.
            RepositoryService models = app.getBean(RepositoryService.class);
            models.createDeploymentQuery().list().forEach(each -> models.deleteDeployment(each.getId()));
            String renamed = Models.definitions("billing", start);
            deploy(app, Models.definitions("order", start));
            deploy(app, renamed);

            awaitModelErrors(app, 1).assertFires(healthy, "ModelErrors", 1, ChronoUnit.MINUTES);

            deploy(
                    app,
                    renamed.replace(
                            "</process>", "</process><process id='order'><startEvent id='retired'/></process>"));
            awaitModelErrors(app, 0).assertNothingFires(healthy);
        }
    }

    /** The first start stands for a build that did not know these errors. */
    @Test
    @Tag("extended")
    void errorsInFilesThatAreAlreadyDeployedRaiseAnAlert_butStopNeitherAStartNorADelivery(@TempDir Path files)
            throws Exception {
        String cancellation = "<subProcess id='cancellation' triggeredByEvent='true'><startEvent id='cancel'>"
                + "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition></startEvent></subProcess>";
        String book = "<serviceTask id=\"book\" flowable:async='true' flowable:expression='${true}'/>";
        String wait = Models.catchEvent("wait");
        String messages = ", \"correlation\": {\"messageName\": \"" + Models.MESSAGE
                + "\", \"processDefinitionKey\": \"plain\", \"businessKey\": true}";
        Map<String, String> release = Map.of(
                "e.event", Models.EVENT,
                "events.channel", Models.channel("events", "completed-sub", "{}", Lab.FIXED, ""),
                "messages.channel",
                        Models.channel("messages", "messages-sub", "{}", "{\"jsonField\": \"type\"}", messages),
                "order.bpmn", Models.definitions("order", Models.chainOf(wait, book) + cancellation),
                "shipping.bpmn", Models.chain("shipping", wait),
                "plain.bpmn", Models.withMessage("plain", Models.chainOf(Models.catchMessage("wait"))));
        for (Map.Entry<String, String> file : release.entrySet()) {
            Files.writeString(files.resolve(file.getKey()), file.getValue());
        }
        String[] arguments = {
            "--spring.datasource.url=" + TestDatabase.POSTGRES.create().url(),
            "--flowable.process-definition-location-prefix=" + files.toUri(),
            "--flowable.eventregistry.resource-location=" + files.toUri(),
            "--flowable.cmmn.deploy-resources=false"
        };
        try (TestApp testApp = new TestApp()) {
            PubSubServer server = testApp.server;
            server.createSubscription("messages-sub", server.createTopic("messages"));
            Trend unchecked;
            try (ConfigurableApplicationContext old = testApp.run(
                    PrometheusBeans.class, ObjectArrays.concat(arguments, "--flowable.pubsub.model-check.mode=off"))) {
                unchecked = awaitModelErrors(old, 0);
            }
            // A further model and a further event make Flowable deploy all files again.
            Files.writeString(files.resolve("other.bpmn"), Models.chain("other", Models.userTask("work")));
            Files.writeString(files.resolve("other.event"), Models.event("other"));

            try (ConfigurableApplicationContext app = testApp.run(PrometheusBeans.class, arguments)) {
                RuntimeService processes = app.getBean(RuntimeService.class);
                processes.startProcessInstanceByKey("order", Map.of("auftragId", "1"));
                processes.startProcessInstanceByKey("plain", "2");
                server.publish("replies", "{\"auftragId\": \"1\"}");
                server.publish("messages", "{\"type\": \"orderCompleted\", \"auftragId\": \"2\"}");
                await().until(() -> processes.createProcessInstanceQuery().count() == 0);

                Trend upgraded = awaitModelErrors(app, 3);
                assertThat(app.getBean(PubSubInboxService.class).modelFindings())
                        .extracting(ModelFinding::ignoreEntry)
                        .containsExactlyInAnyOrder(
                                "CANCELLED_STEP:order/book",
                                "WAIT_TAKES_MESSAGES:shipping/orderCompleted",
                                "INEFFECTIVE_OPTION:messages/correlation.messageName");
                Promtool.assumeInstalled();
                upgraded.assertFires(unchecked, "ModelErrors", 1, ChronoUnit.MINUTES);
            }
        }
    }

    private static void deploy(ConfigurableApplicationContext app, String model) {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("p.bpmn20.xml", model)
                .deploy();
    }

    private static Trend awaitModelErrors(ConfigurableApplicationContext app, int errors) {
        await().untilAsserted(
                        () -> assertThat(app.getBean(PubSubInboxService.class).modelFindings())
                                .hasSize(errors));
        Map<String, Double> scrape =
                Trend.parse(app.getBean(PrometheusMeterRegistry.class).scrape());
        return new Trend(scrape, scrape);
    }

    /** Prometheus sees no increase in a counter that first appears at 1. */
    @Test
    @Tag("extended")
    void aNodeWithoutConsumersExportsChannelMetricsBeforeItsFirstDelivery() {
        try (TestApp testApp = new TestApp();
                ConfigurableApplicationContext app =
                        testApp.run(PrometheusBeans.class, "--flowable.pubsub.subscriber.enabled=false")) {
            assertThat(app.getBean(PrometheusMeterRegistry.class).scrape())
                    .contains(
                            "flowable_pubsub_channel_paused{channel=\"orderReplies\"} 0.0",
                            "flowable_pubsub_messages_correlated_total{channel=\"orderReplies\",reason=\"none\"} 0.0");
        }
    }

    /** Every node reports the same shared inbox table, so a sum over the nodes would count each row once per node. */
    @Test
    void inboxGaugesAreNeverSummedOverNodes() throws IOException {
        String both =
                Files.readString(Promtool.RULES) + Files.readString(DASHBOARD).replace("\\\"", "\"");
        assertThat(Pattern.compile("(\\w+) (by|without)? ?\\([a-z, ]*\\) \\(flowable_pubsub_inbox_")
                        .matcher(both)
                        .results()
                        .map(match -> match.group(1)))
                .isNotEmpty()
                .containsOnly("max");
        assertThat(both).doesNotContainPattern("(sum|avg|count)\\(flowable_pubsub_inbox_");
    }

    @Test
    void promtoolAcceptsTheAlertRules() throws Exception {
        Promtool.run("check", Promtool.RULES);
    }

    @Test
    void eachAlertFiresOnlyInItsIntendedScenario() throws Exception {
        Promtool.run("test", Path.of("src", "test", "resources", "alerts", "rules-test.yml"));
        Promtool.run("test", Path.of("src", "test", "resources", "alerts", "filter-test.yml"));
    }
}
