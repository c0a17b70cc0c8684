package io.github.flowablepubsub.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A round trip on a topic and a subscription of its own. See docs/deployment.md for how to run it in a real project. */
@Tag("once")
class SmokeTest {

    private static final String PROJECT = "smoke.project";

    @Test
    @EnabledIfSystemProperty(named = PROJECT, matches = ".+")
    void inTheGivenProject() throws IOException {
        run(new PubSubConnection(
                System.getProperty(PROJECT),
                System.getenv("PUBSUB_EMULATOR_HOST"),
                System.getProperty("smoke.endpoint"),
                null));
    }

    @Test
    void onTheTestServer() throws IOException {
        try (PubSubServer server = PubSubServer.start()) {
            String name = run(PubSubConnection.toEmulator(PubSubServer.PROJECT, server.endpoint()));
            assertThatThrownBy(() -> server.published(name)).hasMessageContaining("NOT_FOUND");
            assertThatThrownBy(() -> server.stats(name)).hasMessageContaining("NOT_FOUND");
        }
    }

    private static String run(PubSubConnection connection) throws IOException {
        String name = "flowable-smoke-" + UUID.randomUUID();
        String topic = connection.fullTopicName(name);
        String subscription = connection.fullName(name);
        try (Closer cleanUp = Closer.create()) {
            TopicAdminClient topics = connection.publisher();
            cleanUp.register(topics::close);
            SubscriptionAdminClient subscriptions = connection.subscriptions();
            cleanUp.register(subscriptions::close);
            topics.createTopic(topic);
            cleanUp.register(() -> topics.deleteTopic(topic));
            subscriptions.createSubscription(Subscription.newBuilder()
                    .setName(subscription)
                    .setTopic(topic)
                    .setEnableMessageOrdering(true)
                    .build());
            cleanUp.register(() -> subscriptions.deleteSubscription(subscription));
            roundTrip(connection, name, topics);
        }
        return name;
    }

    private static void roundTrip(PubSubConnection connection, String name, TopicAdminClient topics) {
        Database database = TestDatabase.H2.create();
        try (Node node = Node.start(database, new PubSubSettings().setConnection(connection))) {
            node.deployProcess(Models.PROCESS)
                    .deployEvents(Map.of(
                            "e.event",
                            Models.event("auftragAbgeschlossen"),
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
                            "auftragAbgeschlossen",
                            List.of(new EventPayloadInstanceImpl(new EventPayload("auftragId", "string"), "4711"))));
            Lab.eventually("the unreadable message is parked", () -> database.rows("PARKED") > 0);
            Lab.eventually("the early message waits", () -> database.rows("WAITING") > 0);

            node.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("auftrag-ausfuehrung", Map.of("auftragId", "4711"));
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
