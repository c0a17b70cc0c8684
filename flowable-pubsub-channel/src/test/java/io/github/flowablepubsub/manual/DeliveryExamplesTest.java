package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.Test;

/** The README's claims and the worked examples of {@code docs/delivery.md} do what the pages say. */
class DeliveryExamplesTest {

    @Test
    void theReadmesChannelUsesTheDefaultsThatTheReadmeDescribes() throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode shown = json.readTree(Manual.block("README.md", "file: order.channel"));
        JsonNode defaults = json.readTree(
                Files.readString(Path.of("src/main/resources/io/github/flowablepubsub/channel/channel-defaults.json")));

        assertThat(shown.has("policy")).isFalse();
        assertThat(Manual.read("README.md")).contains("acked once it is stored, buffered for up to seven days");
        assertThat(List.of("/policy/ack", "/policy/buffer/timeToLive", "/policy/parking/onNoMatch"))
                .map(setting -> defaults.requiredAt(setting).asText())
                .containsExactly("afterStore", "P7D", "park");
    }

    /** The sample's ComparisonTest checks the whole table against a run. */
    @Test
    void theReadmesOutcomesAreThoseOfTheComparison() {
        List<List<String>> compared = rowsWithLosses("docs/comparison.md").stream()
                .map(row -> List.of(row.get(0), row.get(3), row.get(4), row.get(6))) // AUTO_ACK, nack and afterStore
                .toList();

        assertThat(rowsWithLosses("README.md")).hasSize(4).isSubsetOf(compared);
    }

    private static List<List<String>> rowsWithLosses(String page) {
        return Manual.read(page)
                .lines()
                .filter(line -> line.matches("[|].*(LOST|TWICE).*"))
                .map(Splitter.on('|').trimResults(CharMatcher.anyOf(" *")).omitEmptyStrings()::splitToList)
                .toList();
    }

    @Test
    void aBufferedShipmentMessageDoesNotHoldBackTheLaterPaymentThatTheInstanceWaitsFor() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            String order = startOrder(lab, "paid", "shipped");
            lab.channel("orders", "{}", "{\"jsonField\": \"type\"}");

            String shipped = lab.publish("orders", "{\"type\": \"shipped\", \"orderId\": \"4711\"}");
            lab.inbox.messageInState(shipped, "WAITING");
            lab.publish("orders", "{\"type\": \"paid\", \"orderId\": \"4711\"}");

            lab.inbox.messageInState(shipped, "DONE");
            assertThat(lab.tasks(order)).isEqualTo(1);
        }
    }

    @Test
    void theDocumentedDeduplicationPolicyDeliversARepublishedPaymentOnlyOnce() throws IOException {
        List<String> bodies = Pattern.compile("(?m)^\\| `(\\{.*paymentId.*})` \\|")
                .matcher(Files.readString(Path.of("../docs/delivery.md")))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(bodies).hasSize(4);
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            String order = startOrder(lab, "paid", "paid");
            lab.channel(
                    "orders",
                    Manual.block("docs/delivery.md", "file: deduplication policy"),
                    "{\"fixedValue\": \"paid\"}");

            lab.inbox.messageInState(lab.publish("orders", bodies.get(0)), "DONE");
            lab.publish("orders", bodies.get(1));
            Lab.eventually("counted", () -> lab.inbox.rows("DUPLICATES_ > 0").size() == 1);
            String conflict = lab.publish("orders", bodies.get(2));
            assertThat(lab.inbox.messageInState(conflict, "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
            lab.inbox.messageInState(lab.publish("orders", bodies.get(3)), "DONE");

            assertThat(lab.inbox.rows()).hasSize(3);
            assertThat(lab.variable(order, "first")).isEqualTo(30);
            assertThat(lab.variable(order, "second")).isEqualTo(70);
        }
    }

    @Test
    void theDocumentedKeyOfSeveralFieldsDropsARepeatedScan() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            String fields =
                    """
                    {"key": "scanned", "payload": [{"name": "trackingNumber", "type": "string"},
                      {"name": "status", "type": "string"}, {"name": "time", "type": "string"}]}""";
            lab.node.deployEvents(Map.of("scanned.event", fields));
            String policy = Manual.block("docs/delivery.md", "file: deduplication by event");
            lab.channel("scans", policy, "{\"fixedValue\": \"scanned\"}");

            for (String time : List.of("10:00", "10:00", "11:00")) {
                lab.publish("scans", "{\"trackingNumber\": \"1Z\", \"status\": \"out\", \"time\": \"" + time + "\"}");
            }

            Lab.eventually("acked", () -> lab.server.stats("scans-sub").unacked() == 0);
            assertThat(lab.inbox.rows()).hasSize(2);
        }
    }

    @Test
    void theDocumentedUniqueStartAllowsOneRunningInstancePerKey() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            String start = Manual.block("docs/delivery.md", "xml: unique start");
            lab.node
                    .deployEvents(Map.of("orderPlaced.event", event("orderPlaced")))
                    .deployProcess(Models.definitions(
                            "order", start + Models.flow("start", "close") + Models.userTask("close")));
            lab.channel("orders", "{}", "{\"fixedValue\": \"orderPlaced\"}");
            String order = "{\"orderId\": \"4711\"}";

            lab.inbox.messageInState(lab.publish("orders", order), "DONE");
            String repeat = lab.publish("orders", order);
            assertThat(lab.inbox.messageInState(repeat, "DONE").reason()).isEqualTo("UNIQUE_INSTANCE_EXISTS");

            TaskService tasks = lab.node.engine.getTaskService();
            tasks.complete(tasks.createTaskQuery().singleResult().getId());
            lab.inbox.messageInState(lab.publish("orders", "{\"orderId\": \"4711\", \"amount\": 5}"), "DONE");
            assertThat(lab.tasksOf("order")).isEqualTo(1);
        }
    }

    /**
     * Starts order 4711, which waits for the two given events in sequence. The events' amounts are stored in the
     * process variables "first" and "second".
     */
    private static String startOrder(Lab lab, String first, String second) {
        lab.node
                .deployEvents(Map.of("paid.event", event("paid"), "shipped.event", event("shipped")))
                .deployProcess(Models.chain(
                        "order", waitFor("first", first), waitFor("second", second), Models.userTask("close")));
        return lab.startProcess("order", Map.of("orderId", "4711"));
    }

    private static String event(String key) {
        return """
                {"key": "%s", "payload": [
                  {"name": "orderId", "type": "string", "correlationParameter": true},
                  {"name": "paymentId", "type": "string"}, {"name": "amount", "type": "integer"}]}
                """
                .formatted(key);
    }

    private static String waitFor(String id, String event) {
        return """
                <intermediateCatchEvent id="%1$s"><extensionElements>
                  <flowable:eventType>%2$s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  <flowable:eventOutParameter source="amount" target="%1$s"/>
                </extensionElements></intermediateCatchEvent>
                """
                .formatted(id, event);
    }
}
