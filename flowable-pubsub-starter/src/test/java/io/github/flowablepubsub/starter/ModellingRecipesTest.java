package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.flowable.engine.history.HistoricProcessInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Runs the recipes of {@code docs/recipes.md} under Spring Boot, and counts their bookings. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ModellingRecipesTest {

    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("booked", booked));

    @AfterEach
    void theModelCheckHasNoObjection() {
        booked.clear();
        assertThat(lab.node.pubsub.inbox().checkModels()).isEmpty();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void eachOrderOfABatchStartsOneInstanceWithItsBusinessKey() throws IOException {
        event("orderPlaced", key("orderId", "string"), "{'name': 'amount', 'type': 'long'}");
        channel("orderPlaced", snippet("json: split-policy").replace("\"policy\":", ""));
        lab.node.deployEvents(
                Map.of(
                        "batch.event", snippet("file: orderBatch.event"),
                        "out.channel",
                                json(
                                        "{'key': 'singleOrders', 'channelType': 'outbound', 'type': 'pubsub', 'topic': 'orderPlaced'}")));
        channel("orderBatch", "{}");
        process("split", "");
        process("businessKey", book("setKey", "${booked.add(orderId.concat(' ').concat(amount))}"));

        publish("orderBatch", "{'orders': [{'orderId': 'A-1', 'amount': 5}, {'orderId': 'A-2', 'amount': 7}]}", "DONE");
        publish("orderBatch", "{'orders': []}", "DONE");
        lab.node.deployEvents(Map.of(
                "batch.event",
                snippet("file: orderBatch.event").replace("\"json\"", json("'json', 'isFullPayload': true"))));
        publish("orderBatch", "[{'orderId': 'A-2', 'amount': 7}, {'orderId': 'A-3', 'amount': 9}]", "DONE");

        Lab.eventually(
                "all batches to be handled",
                () -> finished("split").size() == 3
                        && lab.server.stats("orderPlaced-sub").unacked() == 0
                        && lab.inbox.rows("STATE_ <> 'DONE'").isEmpty());
        assertThat(booked).containsExactlyInAnyOrder("A-1 5", "A-2 7", "A-3 9");
        assertThat(finished("businessKey"))
                .extracting(HistoricProcessInstance::getBusinessKey)
                .containsExactlyInAnyOrder("A-1", "A-2", "A-3");
    }

    @Test
    void aStaleVersionIsSkipped() throws IOException {
        event("orderUpdated", key("orderId", "string"), "{'name': 'version', 'type': 'long'}");
        channel("orderUpdated", "{}");
        process(
                "version",
                startAt("update")
                        + book("accept", "${booked.add(version.toString())}")
                        + Models.flow("book", "update"));
        lab.startProcess("version", Map.of("orderId", "V-1", "version", 0));

        for (int version : List.of(2, 1, 10, 10, 3)) {
            publish("orderUpdated", "{'orderId': 'V-1', 'version': " + version + "}", "DONE");
        }

        assertThat(booked).containsExactly("2", "10");
    }

    @Test
    void updatesAreAppliedByTheirSequenceNumber() throws IOException {
        event("orderChanged", key("orderId", "string"), key("sequence", "long"));
        channel("orderChanged", "{}");
        process(
                "sequence",
                startAt("change")
                        + book("change", "${booked.add(applied.toString())}")
                        + Models.flow("book", "change"));
        lab.startProcess("sequence", Map.of("orderId", "S-1", "applied", 0));

        InboxTable.Row last = publish("orderChanged", "{'orderId': 'S-1', 'sequence': 3}", "WAITING");
        publish("orderChanged", "{'orderId': 'S-1', 'sequence': 2}", "WAITING");
        publish("orderChanged", "{'orderId': 'S-1', 'sequence': 1}", "DONE");

        lab.done(last);
        assertThat(booked).containsExactly("1", "2", "3");
    }

    @Test
    void anOrderIsBookedOnceAfterItsLastParcel() throws IOException {
        event("parcelDelivered", key("parcelId", "string"));
        channel("parcelDelivered", "{}");
        process("parcels", startAt("awaitParcel") + book("awaitParcel", "${booked.add('all')}"));
        InboxTable.Row early = publish("parcelDelivered", "{'parcelId': 'P-2'}", "WAITING");
        lab.startProcess("parcels", Map.of("parcelIds", List.of("P-1", "P-2", "P-3")));

        lab.done(early);
        publish("parcelDelivered", "{'parcelId': 'P-3'}", "DONE");
        assertThat(booked).isEmpty();
        publish("parcelDelivered", "{'parcelId': 'P-1'}", "DONE");

        assertThat(booked).containsExactly("all");
        assertThat(finished("parcels")).hasSize(1);
    }

    private List<HistoricProcessInstance> finished(String process) {
        return lab.node
                .engine
                .getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processDefinitionKey(process)
                .finished()
                .list();
    }

    private void event(String key, String... fields) {
        lab.node.deployEvents(
                Map.of(key + ".event", json("{'key': '%s', 'payload': %s}".formatted(key, List.of(fields)))));
    }

    private static String key(String name, String type) {
        return "{'name': '%s', 'type': '%s', 'correlationParameter': true}".formatted(name, type);
    }

    private void channel(String event, String policy) {
        lab.channel(event, policy, json("{'fixedValue': '" + event + "'}"));
    }

    private void process(String recipe, String rest) throws IOException {
        lab.node.deployProcess(Models.definitions(recipe, snippet("file: " + recipe + ".bpmn") + rest));
    }

    private static String startAt(String activity) {
        return "<startEvent id='start'/>" + Models.flow("start", activity);
    }

    private static String book(String after, String expression) {
        return Models.flow(after, "book") + "<serviceTask id='book' flowable:expression=\"" + expression + "\"/>";
    }

    private InboxTable.Row publish(String topic, String body, String state) {
        return lab.inbox.messageInState(lab.publish(topic, json(body)), state);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String snippet(String marker) throws IOException {
        return Pattern.compile("<!-- " + marker + " -->\\s*```\\w*\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/recipes.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
