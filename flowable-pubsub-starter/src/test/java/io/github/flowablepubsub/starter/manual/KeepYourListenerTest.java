package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows {@code docs/look-up.md}, with Spring Boot on PostgreSQL. */
@Tag("extended")
@Tag("slow")
class KeepYourListenerTest {

    private static final String SUBSCRIPTION = "orders-sub";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TestApp app = new TestApp();
    private final Database database = TestDatabase.POSTGRES.create();
    private final InboxTable inbox = new InboxTable(database);
    private final String url = "--spring.datasource.url=" + database.url();
    private final String pubsub = "--flowable.pubsub.emulator-host=" + app.server.endpoint();

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void aLookupReplacesTheSubscriberOnAnUnchangedModel_andEachOrderIsBilledOnce(@TempDir Path logs)
            throws IOException {
        database.update("create table INVOICE (ORDER_ varchar(100))");
        app.server.createTopic("orders");
        app.server.createSubscription(
                SUBSCRIPTION, "orders", SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(100)));

        runWithTheSubscriber();
        assertThat(invoices()).containsExactly("standard before");

        killANodeWhileItBills(logs.resolve("node.log"));
        assertThat(invoices()).doesNotContain("express killed");

        try (ConfigurableApplicationContext node = ListenerApp.start(url, pubsub)) {
            publish("shipped early", "signed early", "shipped from-outside", "signed from-outside")
                    .forEach(early -> inbox.messageInState(early, "WAITING"));
            node.getBean(RuntimeService.class).startProcessInstanceByKey("standard-order", "from-outside");
            publish("placed early express", "placed nacked", "placed refused", "signed refused rejected");
            publish("placed twice", "placed twice", "signed twice", "signed twice", "shipped twice", "shipped twice");
            publish("placed killed express", "signed killed", "shipped killed", "placed before", "placed old-1");
            publish("signed old-1", "shipped old-1", "shipped old-2");

            app.server.awaitEmpty(SUBSCRIPTION, PATIENCE);
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(inbox.rows("STATE_ <> 'DONE'"))
                    .isEmpty());
            assertThat(invoices())
                    .containsExactlyInAnyOrder(
                            "standard before",
                            "standard old-1",
                            "express old-2",
                            "standard nacked",
                            "express killed",
                            "express early",
                            "standard from-outside",
                            "standard twice");
            var instances = node.getBean(HistoryService.class).createHistoricProcessInstanceQuery();
            assertThat(instances.count()).isEqualTo(9);
            assertThat(instances.unfinished().count()).isZero();
            assertThat(node.getBean(PubSubInboxService.class).checkModels()).isEmpty();
            inbox.messageInState(app.server.publish("orders", "{\"type\": \"placed\"}"), "PARKED");
        }
    }

    /** Leaves instances at both receive tasks, and two messages that the subscriber keeps nacking. */
    private void runWithTheSubscriber() throws IOException {
        try (ConfigurableApplicationContext node =
                ListenerApp.start(url, pubsub, "--flowable.pubsub.subscriber.enabled=false")) {
            Stream.of("standard-order", "express-order").forEach(key -> node.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString(key + ".bpmn20.xml", process(key))
                    .deploy());
            Subscriber subscriber = app.subscribe(SUBSCRIPTION, node.getBean(MessageReceiver.class));
            try {
                publish("placed before", "signed before", "shipped before");
                publish("placed old-1", "placed old-2 express", "signed old-2");
                app.server.awaitEmpty(SUBSCRIPTION, PATIENCE);
                long nacks = app.server.stats(SUBSCRIPTION).nacks();
                publish("signed nacked", "shipped nacked");
                await().until(() -> app.server.stats(SUBSCRIPTION).nacks() >= nacks + 2);
            } finally {
                subscriber.stopAsync().awaitTerminated();
            }
            await().until(() -> app.server.stats(SUBSCRIPTION).openStreams() == 0);
            app.server.expireLeases(SUBSCRIPTION);

            var release = node.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition("o.channel", Manual.block("docs/look-up.md", "file: listener.channel"));
            String event = Manual.block("docs/look-up.md", "file: signed.event");
            Stream.of("placed", "signed", "shipped")
                    .forEach(type -> release.addEventDefinition(type + ".event", event.replace("signed", type)));
            release.deploy();
        }
    }

    private void killANodeWhileItBills(Path log) throws IOException {
        publish("placed killed express", "signed killed", "shipped killed");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx384m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ListenerApp.class.getName(),
                        url,
                        pubsub,
                        "--test.hang-at=killed")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains(ListenerApp.HANGS));
        } finally {
            node.destroyForcibly().onExit().join();
        }
        await().until(() -> app.server.stats(SUBSCRIPTION).openStreams() == 0);
        app.server.expireLeases(SUBSCRIPTION);
    }

    /** Waits for the signature. An accepted order then waits for its shipment, and is billed. */
    static String process(String key) {
        return Models.definitions(
                key,
                """
                <startEvent id="start"/><receiveTask id="awaitSignature"/><receiveTask id="awaitShipment"/>
                <exclusiveGateway id="decide" default="refuse"/><endEvent id="end"/>
                <sequenceFlow id="refuse" sourceRef="decide" targetRef="end"/>
                <sequenceFlow sourceRef="decide" targetRef="awaitShipment">
                  <conditionExpression>${accepted}</conditionExpression>
                </sequenceFlow>
                """
                        + Models.service("bill", "bill")
                        + Models.flow("start", "awaitSignature")
                        + Models.flow("awaitSignature", "decide")
                        + Models.flow("awaitShipment", "bill")
                        + Models.flow("bill", "end"));
    }

    /** Publishes messages that are given as "TYPE ORDER", optionally with "express" or "rejected". Returns their ids. */
    private List<String> publish(String... messages) {
        return Stream.of(messages)
                .map(message -> List.of(message.split(" ", -1)))
                .map(words -> "{\"type\": \"%s\", \"orderId\": \"%s\", \"express\": %s, \"rejected\": %s}"
                        .formatted(words.get(0), words.get(1), words.contains("express"), words.contains("rejected")))
                .map(body -> app.server.publish("orders", body))
                .toList();
    }

    private List<String> invoices() {
        return database.strings("select ORDER_ from INVOICE");
    }
}
