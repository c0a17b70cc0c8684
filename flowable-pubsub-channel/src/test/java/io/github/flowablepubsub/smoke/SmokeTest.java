package io.github.flowablepubsub.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.DeadLetterPolicy;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Smoke tests that publish and receive messages on temporary Pub/Sub topics and subscriptions. See docs/deployment.md
 * for how to run the tests in a real Google Cloud project.
 */
class SmokeTest {

    private static final Logger log = LoggerFactory.getLogger(SmokeTest.class);

    private static final String PROJECT = "smoke.project";
    private static final String PROJECT_NUMBER = "smoke.projectNumber";

    private static final int ATTEMPTS = 5;
    private static final int SUCCESSORS = 10;

    @Test
    @EnabledIfSystemProperty(named = PROJECT, matches = ".+")
    void publishingAndReceivingWorkInTheConfiguredGoogleCloudProject() throws IOException {
        run(givenProject());
    }

    @Test
    @EnabledIfSystemProperty(named = PROJECT_NUMBER, matches = "[0-9]+")
    void aNackedMessageAndLaterMessagesOfItsOrderingKeyAreNotLostInTheConfiguredProject() throws IOException {
        rejectFirstOfAKey(givenProject(), System.getProperty(PROJECT_NUMBER), name -> {});
    }

    @Test
    @Tag("extended")
    void aNackedMessageAndLaterMessagesOfItsOrderingKeyAreNotLostOnTheTestServer() throws IOException {
        try (PubSubServer server = PubSubServer.start()) {
            rejectFirstOfAKey(
                    PubSubConnection.toEmulator(PubSubServer.PROJECT, server.endpoint()),
                    "1",
                    name -> await().untilAsserted(
                                    () -> assertThat(server.stats(name).nacks())
                                            .isGreaterThanOrEqualTo(ATTEMPTS * (1 + SUCCESSORS))));
        }
    }

    private static PubSubConnection givenProject() {
        return new PubSubConnection(
                System.getProperty(PROJECT),
                System.getenv("PUBSUB_EMULATOR_HOST"),
                System.getProperty("smoke.endpoint"),
                null);
    }

    @Test
    void publishingAndReceivingWorkOnTheTestServer_andTheTopicAndSubscriptionAreDeleted() throws IOException {
        try (PubSubServer server = PubSubServer.start()) {
            String name = run(PubSubConnection.toEmulator(PubSubServer.PROJECT, server.endpoint()));
            assertThatThrownBy(() -> server.published(name)).hasMessageContaining("NOT_FOUND");
            assertThatThrownBy(() -> server.stats(name)).hasMessageContaining("NOT_FOUND");
        }
    }

    private static String run(PubSubConnection connection) throws IOException {
        try (SmokeResources resources = new SmokeResources(connection)) {
            String name = resources.create(subscription -> subscription);
            roundTrip(connection, name, resources.topics);
            return name;
        }
    }

    /**
     * Checks that no message is lost if a channel with {@code ack: afterCorrelation} keeps nacking the first message of
     * an ordering key. The channel then nacks the later messages of that ordering key too. Pub/Sub's dead-lettering is
     * best effort, so the number of dead letters is only logged.
     */
    private static void rejectFirstOfAKey(PubSubConnection connection, String projectNumber, Consumer<String> check)
            throws IOException {
        try (SmokeResources resources = new SmokeResources(connection);
                Node node =
                        Node.start(TestDatabase.POSTGRES.create(), new PubSubSettings().setConnection(connection))) {
            String deadLetters = resources.create(subscription -> subscription.setEnableMessageOrdering(false));
            String name =
                    resources.create(subscription -> subscription.setDeadLetterPolicy(DeadLetterPolicy.newBuilder()
                            .setDeadLetterTopic(connection.fullTopicName(deadLetters))
                            .setMaxDeliveryAttempts(ATTEMPTS)));
            resources.allowDeadLettering(projectNumber, name, deadLetters);
            node.deployProcess(Models.PROCESS).deployEvents(Map.of("e.event", Models.EVENT));
            List<String> orders =
                    IntStream.rangeClosed(0, SUCCESSORS).mapToObj(i -> "A-" + i).toList();
            orders.stream().skip(1).forEach(order -> node.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("order-fulfilment", order, Map.of("auftragId", order)));
            resources.topics.publish(
                    connection.fullTopicName(name),
                    orders.stream()
                            .map(order -> PubsubMessage.newBuilder()
                                    .setData(ByteString.copyFromUtf8(Models.completion(order, 1)))
                                    .setOrderingKey("one-key")
                                    .putAttributes("order", order)
                                    .build())
                            .toList());

            Set<String> dead = ConcurrentHashMap.newKeySet();
            node.deployEvents(Map.of("in.channel", Models.channel(name, "{\"ack\": \"afterCorrelation\"}")));
            // A new IAM binding can take minutes to apply.
            await().atMost(Duration.ofMinutes(connection.emulatorHost() == null ? 10 : 1))
                    .untilAsserted(() -> {
                        resources.pull(deadLetters).forEach(message -> dead.add(message.getAttributesOrThrow("order")));
                        assertThat(orders)
                                .allMatch(order -> dead.contains(order) || isTriggered(node, order), "arrived");
                    });

            assertThat(dead).contains(orders.get(0));
            log.info("Dead-lettered behind one rejected message: {} of {} successors", dead.size() - 1, SUCCESSORS);
            check.accept(name);
        }
    }

    private static boolean isTriggered(Node node, String order) {
        return node.engine
                        .getTaskService()
                        .createTaskQuery()
                        .processInstanceBusinessKey(order)
                        .count()
                > 0;
    }

    private static void roundTrip(PubSubConnection connection, String name, TopicAdminClient topics) {
        Database database = TestDatabase.POSTGRES.create();
        try (Node node = Node.start(database, new PubSubSettings().setConnection(connection))) {
            node.deployProcess(Models.PROCESS)
                    .deployEvents(Map.of(
                            "e.event",
                            Models.EVENT,
                            "in.channel",
                            Models.channel(name),
                            "out.channel",
                            """
                    {"key": "out", "channelType": "outbound", "type": "pubsub", "topic": "%s",
                     "orderingKey": {"eventField": "auftragId"}}"""
                                    .formatted(name)));

            topics.publish(
                    connection.fullTopicName(name),
                    List.of(PubsubMessage.newBuilder()
                            .setData(ByteString.copyFromUtf8("not JSON"))
                            .build()));
            node.send(
                    "out",
                    new EventInstanceImpl(
                            "orderCompleted",
                            List.of(new EventPayloadInstanceImpl(new EventPayload("auftragId", "string"), "4711"))));
            Lab.eventually("the unreadable message is parked", () -> database.rows("PARKED") > 0);
            Lab.eventually("the early message waits", () -> database.rows("WAITING") > 0);

            node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711"));
            Lab.eventually(
                    "it triggers the instance",
                    () -> node.engine.getTaskService().createTaskQuery().count() == 1);
            assertThat(node.pubsub.consumers()).singleElement().satisfies(consumer -> {
                assertThat(consumer.error()).isNull();
                assertThat(consumer.findings()).isEmpty();
            });
        }
    }
}
