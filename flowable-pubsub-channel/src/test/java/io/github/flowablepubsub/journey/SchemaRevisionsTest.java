package io.github.flowablepubsub.journey;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.Encoding;
import com.google.pubsub.v1.Schema;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a channel keeps working when its topic's Avro schema gets a new revision, and recovers from failures of
 * Pub/Sub's schema service.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchemaRevisionsTest {

    /**
     * A schema revision that inserts the field {@code note} before the correlation key {@code auftragId}. Decoding such
     * a message with only the channel's schema would put values into the wrong fields.
     */
    private static final String REVISION =
            """
            {"type": "record", "name": "Completion", "fields": [
              {"name": "note", "type": "string", "default": ""},
              {"name": "auftragId", "type": "string"},
              {"name": "completedItems", "type": "int"}]}
            """;

    /** Outlives each test, because a later test's node loads all deployed channels. */
    @TempDir
    private static Path folder;

    private final Lab lab = Lab.start(TestDatabase.H2);

    SchemaRevisionsTest() {
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    /** Creates a schema, a topic, a Pub/Sub subscription and a channel, and gives each the given name. */
    private void channel(String name, String policy) {
        lab.server.commitSchema(name, Schema.Type.AVRO, REVISION);
        channelOfSchema(name, policy);
    }

    private void channelOfSchema(String name, String policy) {
        lab.server.createTopic(name, name, Encoding.BINARY);
        lab.server.createSubscription(name, name, SubscriptionOptions.ordered());
        String schema = ", \"deserializerType\": \"avro\", \"schema\": {\"resource\": \"schemas/completion.avsc\"}";
        lab.node.deployEvents(Map.of(name + ".channel", Models.channel(name, name, policy, Lab.FIXED, schema)));
    }

    private String publish(String topic, String order, int items) {
        String body = "\2x" + (char) (2 * order.length()) + order + (char) (2 * items);
        return lab.server.publish(topic, body.getBytes(StandardCharsets.UTF_8), Map.of(), order);
    }

    private Object items(String instance) {
        return lab.node.engine.getRuntimeService().getVariable(instance, "completedItems");
    }

    private static ConsumerStatus consumer(Node node, String channel) {
        return node.pubsub.consumers().stream()
                .filter(consumer -> consumer.channel().key().equals(channel))
                .findFirst()
                .orElse(null);
    }

    private static void awaitOutage(Node node, String channel) {
        eventually("the outage is reported", () -> {
            ConsumerStatus status = consumer(node, channel);
            return status != null && String.valueOf(status.error()).contains("schemas/" + channel + "@");
        });
        assertThat(consumer(node, channel).isUp()).isFalse();
    }

    private static void awaitRecovery(Node node, String channel) {
        eventually("the consumer is up", () -> consumer(node, channel).isUp());
    }

    private List<InboxTable.Row> rows(String channel) {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + channel + "'");
    }

    @Test
    void anUnknownRevisionIsFetchedOnceAndResolvedToTheChannelsSchema() {
        channel("fetched", "{}");
        String instance = lab.startOrder("order-fulfilment", "F-1");
        lab.inbox.messageInState(publish("fetched", "F-1", 3), "DONE");
        assertThat(items(instance)).isEqualTo(3);

        lab.server.failSchema("fetched", Status.PERMISSION_DENIED);
        assertThat(lab.inbox
                        .messageInState(publish("fetched", "F-2", 4), "WAITING")
                        .correlationKey())
                .isEqualTo("F-2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            alias | , 'aliases': ['items']} | 3
            appended | }, {'name': 'items', 'type': 'int', 'default': 0} | 0
            """)
    void aMessageWhoseFieldMayBeRenamedIsBookedOnceAfterTheSchemaIsFixed(String name, String fix, int booked)
            throws IOException {
        lab.server.commitSchema(name, Schema.Type.AVRO, REVISION.replace("completedItems", "items"));
        lab.server.createTopic(name, name, Encoding.BINARY);
        lab.server.createSubscription(name, name, SubscriptionOptions.ordered());
        deployWithDefault(name, "}");
        String instance = lab.startOrder("order-fulfilment", name);
        InboxTable.Row parked = lab.inbox.messageInState(publish(name, name, 3), "PARKED");
        assertThat(parked.error()).contains("If items is another name for it");
        assertThat(parked.correlationKey()).isEqualTo(name);

        deployWithDefault(name, fix);
        var service = lab.node.pubsub.inbox();
        service.retry(service.get(parked.id()).orElseThrow().seen(), "erika");

        lab.done(parked);
        assertThat(items(instance)).isEqualTo(booked);
        assertThat(lab.tasks(instance)).isOne();
    }

    /** Deploys a channel whose schema ends with {@code completedItems}, its default, and the given text. */
    private void deployWithDefault(String name, String rest) throws IOException {
        String schema = "{'type': 'record', 'name': 'Completion', 'fields': [{'name': 'note', 'type': 'string'},"
                + " {'name': 'auftragId', 'type': 'string'}, {'name': 'completedItems', 'type': 'int', 'default': 0"
                + rest + "]}";
        Path file = Files.writeString(Files.createTempFile(folder, name, ".avsc"), schema.replace('\'', '"'));
        String options = ", \"deserializerType\": \"avro\", \"schema\": {\"resource\": \"file:%s\"}"
                .formatted(file.toString().replace('\\', '/'));
        lab.node.redeployEvents(Map.of(name + ".channel", Models.channel(name, name, "{}", Lab.FIXED, options)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aSchemaServiceOutageIsReportedAndDelaysMessagesWithoutNackingThem(String ack) {
        channel(ack, "{\"ack\": \"" + ack + "\", \"deduplication\": {\"key\": \"correlationKey\"}}");
        String instance = lab.startOrder("order-fulfilment", ack);
        lab.server.failSchema(ack, Status.UNAVAILABLE);
        String first = publish(ack, ack, 1);
        publish(ack, ack, 1);
        awaitOutage(lab.node, ack);
        String later = lab.startOrder("order-fulfilment", ack + "2");
        String last = publish(ack, ack + "2", 2);
        assertThat(rows(ack)).isEmpty();

        lab.server.healSchema(ack);
        assertThat(lab.inbox.messageInState(first, "DONE").orderKey()).isEqualTo(ack);
        lab.inbox.messageInState(last, "DONE");
        awaitRecovery(lab.node, ack);
        eventually("all are acked", () -> lab.server.unacked(ack) == 0);
        assertThat(List.of(items(instance), items(later))).containsExactly(1, 2);
        assertThat(rows(ack)).extracting(InboxTable.Row::messageId).containsExactly(first, last);
        assertThat(consumer(lab.node, ack).nacked()).isZero();
    }

    @Test
    void aStoredMessageIsRetriedBeyondTheRetryLimitWhileANewNodeCannotFetchItsSchema() {
        channel("restarted", "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"giveUpAfter\": \"PT0.01S\"}}");
        String first = publish("restarted", "R-1", 1);
        String second = publish("restarted", "R-1", 2);
        lab.inbox.messageInState(second, "WAITING");
        lab.node.pubsub.stop();
        lab.server.failSchema("restarted", Status.RESOURCE_EXHAUSTED);
        try (Node fresh = lab.anotherNode()) {
            String instance = fresh.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "R-1"))
                    .getId();
            awaitOutage(fresh, "restarted");
            eventually("the failure is recorded", () -> "INFRASTRUCTURE_FAILED"
                    .equals(rows("restarted").get(0).reason()));
            assertThat(rows("restarted").get(0).error()).contains("schemas/restarted@", "RESOURCE_EXHAUSTED");

            lab.server.healSchema("restarted");
            assertThat(lab.inbox.messageInState(first, "DONE").correlationKey()).isEqualTo("R-1");
            assertThat(items(instance)).isEqualTo(1);
            awaitRecovery(fresh, "restarted");
        } finally {
            lab.node.pubsub.start();
        }
    }

    @Test
    void stoppingANodeDuringASchemaServiceOutageLeavesTheMessageInPubSub() {
        channel("stopped", "{}");
        lab.server.failSchema("stopped", Status.DEADLINE_EXCEEDED);
        String message = publish("stopped", "S-1", 1);
        awaitOutage(lab.node, "stopped");
        lab.node.pubsub.stop();
        assertThat(rows("stopped")).isEmpty();

        lab.server.healSchema("stopped");
        lab.node.pubsub.start();
        assertThat(lab.inbox.messageInState(message, "WAITING").correlationKey())
                .isEqualTo("S-1");
    }

    @Test
    void aZlibCompressedAvroBodyIsDecompressedAndDelivered() throws IOException {
        channel("compressed", "{}");
        String instance = lab.startOrder("order-fulfilment", "Z-1");
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (DeflaterOutputStream zlib = new DeflaterOutputStream(body)) {
            zlib.write("\2x\6Z-1\16".getBytes(StandardCharsets.UTF_8));
        }

        lab.inbox.messageInState(lab.server.publish("compressed", body.toByteArray(), Map.of(), ""), "DONE");

        assertThat(items(instance)).isEqualTo(7);
    }

    @Test
    void aMissingPermissionToReadTheSchemaIsReportedBeforeTheFirstMessageArrives() {
        lab.server.commitSchema("checked", Schema.Type.AVRO, REVISION);
        lab.server.failSchema("checked", Status.PERMISSION_DENIED);

        channelOfSchema("checked", "{}");

        eventually("a finding", () -> {
            ConsumerStatus status = consumer(lab.node, "checked");
            return status != null && !status.findings().isEmpty();
        });
        assertThat(consumer(lab.node, "checked").findings())
                .singleElement()
                .asString()
                .contains("projects/sample/schemas/checked", "gcloud projects add-iam-policy-binding sample ");
    }

    @Test
    void aMissingPermissionToReadTheSchemaParksTheMessageWithAnErrorThatNamesTheRequiredRole() {
        channel("denied", "{}");
        String instance = lab.startOrder("order-fulfilment", "D-1");
        lab.server.failSchema("denied", Status.PERMISSION_DENIED);
        String message = publish("denied", "D-1", 5);
        InboxTable.Row parked = lab.inbox.messageInState(message, "PARKED");
        assertThat(parked.error())
                .contains(
                        "roles/pubsub.viewer",
                        "projects/sample/schemas/denied",
                        "gcloud projects add-iam-policy-binding sample ");
        assertThat(consumer(lab.node, "denied").isUp()).isTrue();

        lab.server.healSchema("denied");
        var inbox = lab.node.pubsub.inbox();
        eventually("a retry succeeds once the refusal is forgotten", () -> {
            if (rows("denied").get(0).state().equals("PARKED")) {
                inbox.retry(inbox.get(parked.id()).orElseThrow().seen(), "test");
            }
            return rows("denied").get(0).state().equals("DONE");
        });
        assertThat(items(instance)).isEqualTo(5);
        assertThat(rows("denied").get(0).correlationKey()).isEqualTo("D-1");
    }

    @Test
    void aMessageWrittenWithADeletedSchemaRevisionIsParked() {
        channel("deleted", "{}");
        for (String revision : List.of("00000000", "_deleted-schema-revision_")) {
            String message = lab.server.publish("deleted", "x", Map.of("googclient_schemarevisionid", revision));
            assertThat(lab.inbox.messageInState(message, "PARKED").error()).contains(revision, "schema.revisions");
        }
    }
}
