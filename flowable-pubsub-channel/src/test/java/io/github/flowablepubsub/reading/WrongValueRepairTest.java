package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the advice of each message that is parked for a wrong value, and counts the bookings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WrongValueRepairTest {

    private static final String XML = "'deserializerType': 'xml'";
    private static final String DEBEZIUM = "'mapping': {'root': '/after'}";
    private static final String TWO_AMOUNTS = "<o><id>1</id><amount>30</amount><amount>70</amount></o>";
    private static final String BOOK = Models.service("book", "book");

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = execution -> bookings.add(String.valueOf(execution.getVariable("amount")));
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("book", book));
    private final PubSubInboxService operator = lab.node.pubsub.inbox();
    private int tests;
    private String key = "";

    @BeforeEach
    void createTopic() {
        bookings.clear();
        key = "paid" + ++tests;
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({"/o/amount[1], 30", "sum(/o/amount), 100"})
    void repeatedElementsAreBookedOnceAfterTheMappingSaysWhichCounts(String path, String expected) {
        startOrder("string", XML, BOOK);
        Row row = parked(TWO_AMOUNTS, "/amount[1]", "sum(");

        lab.node.redeployEvents(files("string", XML + ", 'mapping': {'fields': {'amount': '" + path + "'}}"));
        operator.retry(seen(row), "operator");

        assertBooked(row, expected);
    }

    @Test
    void repeatedElementsAreAllBookedAfterTheFieldHasBecomeAList() {
        startOrder("string", XML, BOOK);
        Row row = parked(TWO_AMOUNTS, "json", "mapping.lists");

        lab.node.redeployEvents(files("json", XML + ", 'mapping': {'lists': ['amount']}"));
        operator.retry(seen(row), "operator");

        assertBooked(row, json("['30','70']"));
    }

    @ParameterizedTest
    @CsvSource({"__debezium_unavailable_value, REPLICA IDENTITY", "B88=, decimal.handling.mode"})
    void aDebeziumValueIsBookedOnceAfterAnEdit_andTheFixedConnectorsNextMessageAtOnce(String wrong, String setting) {
        startOrder("string", DEBEZIUM, BOOK);
        Row row = parked(change("1", wrong), setting, "Edit");
        assertThat(row.correlationKey()).contains("1");

        operator.editAndRetry(seen(row), change("1", "19.99").getBytes(UTF_8), Map.of(), "operator", "from the table");
        assertBooked(row, "19.99");

        lab.startProcess(key, Map.of("id", "2"));
        lab.inbox.messageInState(lab.publish(key, change("2", "5.00")), "DONE");
        assertThat(bookings).containsExactly("19.99", "5.00");
    }

    @Test
    void aPlaceholderIsDeliveredAfterItsFieldHasBeenRemoved() {
        startOrder("string", DEBEZIUM, BOOK);
        Map<String, String> withNote =
                Map.of(key + ".event", ReaderLab.event(key, "id:string:key amount:string note:string"));
        lab.node.deployEvents(withNote);
        Row row = parked(
                json("{'op': 'u', 'after': {'id': 1, 'amount': '19.99', 'note': '__debezium_unavailable_value'}}"),
                "remove the field");

        lab.node.redeployEvents(files("string", DEBEZIUM));
        operator.retry(seen(row), "operator");

        assertBooked(row, "19.99");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"{} | 0", "{'cents': 30} | 1"})
    void anEmptyObjectBooksNoItem(String amount, int expected) {
        startOrder(
                "json",
                "'mapping': {'lists': ['amount']}",
                """
                <serviceTask id="book" flowable:delegateExpression="${book}">
                  <multiInstanceLoopCharacteristics isSequential="true" flowable:collection="${amount}"/>
                </serviceTask>""");

        lab.inbox.messageInState(lab.publish(key, json("{'id': 1, 'amount': " + amount + "}")), "DONE");

        assertThat(bookings).hasSize(expected);
        assertThat(lab.tasksOf(key)).isOne();
    }

    private void startOrder(String type, String options, String step) {
        lab.node.deployEvents(files(type, options));
        String wait =
                """
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                  <flowable:eventOutParameter source="amount" target="amount"/>
                </extensionElements></intermediateCatchEvent>"""
                        .formatted(key);
        lab.node.deployProcess(Models.chain(key, wait, step, Models.userTask("ship")));
        lab.startProcess(key, Map.of("id", "1"));
    }

    private Map<String, String> files(String type, String options) {
        return Map.of(
                key + ".event",
                ReaderLab.event(key, "id:string:key amount:" + type),
                key + ".channel",
                json(Models.channel(key, key + "-sub", "{}", "{'fixedValue': '" + key + "'}", ", " + options)));
    }

    private static String change(String id, String amount) {
        return json("{'op': 'u', 'after': {'id': %s, 'amount': '%s'}}".formatted(id, amount));
    }

    private Row parked(String body, String... advice) {
        String id = lab.publish(key, body);
        Lab.eventually("the message is parked or delivered", () -> !lab.inbox
                .rows("MESSAGE_ID_ = '" + id + "' and STATE_ in ('PARKED', 'DONE')")
                .isEmpty());
        assertThat(bookings).isEmpty();
        Row row = lab.inbox.messageInState(id, "PARKED");
        assertThat(row.reason()).isEqualTo("UNREADABLE");
        assertThat(row.error()).contains(advice);
        return row;
    }

    private InboxMessage.Seen seen(Row row) {
        return operator.get(row.id()).orElseThrow().seen();
    }

    private void assertBooked(Row row, String amount) {
        lab.inbox.messageInState(row.messageId(), "DONE");
        assertThat(bookings).containsExactly(amount);
        assertThat(lab.tasksOf(key)).isOne();
    }
}
