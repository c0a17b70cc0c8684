package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that Pub/Sub metadata, such as the message id and publish time, is copied from the inbox row into event fields.
 */
class MetadataTest {

    private static final String EVENT =
            """
            {"key": "reported", "payload": [
               {"name": "auftragId", "type": "string", "correlationParameter": true},
               {"name": "message", "type": "string"}, {"name": "time", "type": "string"},
               {"name": "millis", "type": "long"}, {"name": "series", "type": "string"},
               {"name": "attempt", "type": "integer"},
               {"name": "CloudPubSubDeadLetterSourceSubscription", "type": "string", "header": true}]}
            """;

    private static final String OUTPUTS =
            """
            , "messageIdOutputName": "message", "publishTimeOutputName": "%s", "orderingKeyOutputName": "series",
              "deliveryAttemptOutputName": "attempt"
            """;

    private static final String PROCESS = Models.chain(
            "report",
            """
            <intermediateCatchEvent id="w"><extensionElements>
              <flowable:eventType>reported</flowable:eventType>
              <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
              <flowable:eventOutParameter source="message" target="message"/>
              <flowable:eventOutParameter source="time" target="time"/>
              <flowable:eventOutParameter source="millis" target="millis"/>
              <flowable:eventOutParameter source="series" target="series"/>
              <flowable:eventOutParameter source="attempt" target="attempt"/>
              <flowable:eventOutParameter source="CloudPubSubDeadLetterSourceSubscription" target="origin"/>
            </extensionElements></intermediateCatchEvent>
            """,
            Models.userTask("afterwards"));

    private static void channel(Lab lab, String key, String time, String order) {
        lab.server.createTopic(key);
        lab.server.createTopic(key + "-dead");
        lab.server.createSubscription(
                key + "-sub", key, SubscriptionOptions.ordered().withDeadLetterTopic(key + "-dead", 5));
        lab.node.deployEvents(Map.of(
                key + ".channel",
                Models.channel(
                        key,
                        key + "-sub",
                        "{\"order\": \"%s\"}".formatted(order),
                        "{\"fixedValue\": \"reported\"}",
                        OUTPUTS.formatted(time))));
    }

    @Test
    void eventFieldsGetThePubSubMetadataAsItWasStored() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.node.deployEvents(Map.of("m.event", EVENT)).deployProcess(PROCESS);
            channel(lab, "text", "time", "correlationKey");
            channel(lab, "number", "millis", "correlationKey");
            Instant before = Instant.now().minusSeconds(60);
            Map<String, String> dead = Map.of("CloudPubSubDeadLetterSourceSubscription", "source-sub");
            String id =
                    lab.server.publish("text", ByteString.copyFromUtf8("{\"auftragId\": \"a\"}"), dead, "tranche-7");
            lab.inbox.messageInState(id, "WAITING");
            String instance = lab.startOrder("report", "a");
            lab.inbox.messageInState(id, "DONE");
            Map<String, Object> variables = lab.node.engine.getRuntimeService().getVariables(instance);
            assertThat(variables)
                    .containsEntry("message", id)
                    .containsEntry("series", "tranche-7")
                    .containsEntry("attempt", 1)
                    .containsEntry("origin", "source-sub");
            assertThat(Instant.parse(String.valueOf(variables.get("time")))).isBetween(before, before.plusSeconds(120));
            assertThat(variables.get("millis")).isNull();

            String second = lab.publish("number", "{\"auftragId\": \"b\"}");
            String other = lab.startOrder("report", "b");
            lab.inbox.messageInState(second, "DONE");
            Map<String, Object> numbers = lab.node.engine.getRuntimeService().getVariables(other);
            assertThat(Instant.ofEpochMilli(Long.parseLong(String.valueOf(numbers.get("millis")))))
                    .isBetween(before, before.plusSeconds(120));
            assertThat(numbers.get("millis")).isInstanceOf(Long.class);
            assertThat(numbers.get("series")).isNull();
        }
    }

    /**
     * A correlation parameter may be filled from Pub/Sub metadata. For a buffered message, that metadata is read from
     * the inbox row.
     */
    @Test
    void theOrderingKeyCanBeTheCorrelationKey() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.node.deployEvents(Map.of("e.event", Models.event("reported")));
            lab.node.deployProcess(Models.chain("report", Models.catchEvent("w", "reported"), Models.userTask("d")));
            lab.server.createTopic("series");
            lab.server.createSubscription("series-sub", "series", SubscriptionOptions.ordered());
            lab.node.deployEvents(Map.of(
                    "r.channel",
                    Models.channel(
                            "series",
                            "series-sub",
                            "{}",
                            "{\"fixedValue\": \"reported\"}",
                            ", \"orderingKeyOutputName\": \"auftragId\"")));
            String id = lab.server.publish("series", ByteString.copyFromUtf8("{\"text\": \"x\"}"), Map.of(), "a-17");
            assertThat(lab.inbox.messageInState(id, "WAITING").correlationKey()).isEqualTo("a-17");
            String instance = lab.startOrder("report", "a-17");
            lab.inbox.messageInState(id, "DONE");
            assertThat(lab.tasks(instance)).isEqualTo(1);
        }
    }
}
