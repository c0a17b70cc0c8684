package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the advice of each message that is parked for a wrong value, and counts the bookings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class WrongValueRepairTest {

    private static final String XML = "'deserializerType': 'xml'";
    private static final String DEBEZIUM = "'mapping': {'root': '/after'}";
    private static final String TWO_AMOUNTS = "<o><id>1</id><amount>30</amount><amount>70</amount></o>";
    private static final String ONLY_PAID = "'eventFilter': [{'path': '/status', 'in': ['PAID']}";
    private static final String BOOK = Models.service("book", "book");

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = execution -> bookings.add(String.valueOf(execution.getVariable("amount")));

    /** The processor time that the thread had used when it read a message. */
    private final List<Duration> readAfter = new CopyOnWriteArrayList<>();

    private final InboundEventTransformer measure = event -> {
        readAfter.add(Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()));
        return List.of(new FlowableEventRegistryEvent(event));
    };
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("book", book, "measure", measure));
    private final PubSubInboxService operator = lab.node.pubsub.inbox();
    private int tests;
    private String key = "";
    private String instance = "";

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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'mapping': {} | {'id': 1, 'Amount': 30} | mapping.fields.amount to ['/amount', '/Amount'] | 'mapping': {'fields': {'amount': ['/amount', '/Amount']}}
            'eventFilter': [{'path': '/status', 'in': ['PAID']}] | {'id': 1, 'amount': 30, 'state': 'PAID'} | eventFilter.0.path to ['/status', '/state'] | 'eventFilter': [{'path': ['/status', '/state'], 'in': ['PAID']}]
            """)
    void aMessageWithARenamedMemberIsBookedOnceWithTheProposedPath(
            String options, String body, String advice, String fixed) {
        startOrder("string", options, BOOK);
        Row row = parked(json(body), json(advice));
        assertThat(operator.deliver(seen(row), instance, "operator")).isInstanceOf(RepairResult.Refused.class);

        lab.node.redeployEvents(files("string", fixed));
        operator.retry(seen(row), "operator");

        assertBooked(row, "30");
    }

    @Test
    void foreignMessagesAreDiscardedOnceAConditionConfirmsThatTheyLackThePath() {
        startOrder("string", ONLY_PAID + "]", BOOK);
        Row foreign = parked(json("{'sku': 1}"), json("add {'path': ['/status']} to eventFilter"));

        lab.node.redeployEvents(files("string", ONLY_PAID + ", {'path': ['/status']}]"));
        operator.retry(seen(foreign), "operator");

        lab.inbox.messageInState(foreign.messageId(), "DISCARDED");
        lab.inbox.messageInState(lab.publish(key, json("{'sku': 2}")), "DISCARDED");
        assertBooked(settled(lab.publish(key, json("{'id': 1, 'amount': 30, 'status': 'PAID'}"))), "30");
    }

    @Test
    void afterCorrelationNacksAMessageThatTheFilterCannotCheck_andBooksItOnceAfterTheFix() {
        String direct = ", 'policy': {'ack': 'afterCorrelation'}";
        startOrder("string", ONLY_PAID + "]" + direct, BOOK);
        String id;
        try (LogLines log = new LogLines()) {
            id = lab.publish(key, json("{'id': 1, 'amount': 30, 'state': 'PAID'}"));
            Lab.eventually(
                    "a nack or a row",
                    () -> !log.about("/state exists").isEmpty() || !rows(id, "").isEmpty());
            assertThat(log.about("/state exists")).anyMatch(line -> line.contains("nacked as UNREADABLE"));
        }

        lab.node.redeployEvents(
                files("string", ONLY_PAID.replace("'/status'", "['/status', '/state']") + "]" + direct));

        assertBooked(settled(id), "30");
    }

    @Test
    void copiesWithARespeltDeduplicationAttributeAreBookedOnceAfterTheKeyIsCorrected() {
        String policy = "'policy': {'deduplication': {'key': 'attribute:eventId'}}";
        startOrder("string", policy, BOOK);
        String body = json("{'id': 1, 'amount': 30}");
        String advice = "policy.deduplication.key to attribute:eventID";
        Row first = parkedAs("UNREADABLE", lab.server.publish(key, body, Map.of("eventID", "E", "try", "1")), advice);
        Row copy = parkedAs("UNREADABLE", lab.server.publish(key, body, Map.of("eventID", "E", "try", "2")), advice);
        assertThat(operator.deliver(seen(first), instance, "operator")).isInstanceOf(RepairResult.Refused.class);

        lab.node.redeployEvents(files("string", policy.replace("eventId", "eventID")));
        operator.retry(seen(first), "operator");
        assertBooked(first, "30");
        operator.retry(seen(copy), "operator");

        assertThat(lab.inbox.messageInState(copy.messageId(), "DISCARDED").error())
                .contains("Duplicate");
    }

    @Test
    void aRespeltCorrelationKeyStartsNoProcessWithoutItsKey() {
        lab.node.deployEvents(files("string", "'mapping': {}"));
        lab.node.deployProcess(Models.definitions(
                key,
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventOutParameter source="id" target="amount"/>
                </extensionElements></startEvent>"""
                                .formatted(key)
                        + BOOK
                        + Models.userTask("ship")
                        + Models.flow("start", "book")
                        + Models.flow("book", "ship")));
        Row row = parkedAs("NO_CORRELATION_VALUE", lab.publish(key, json("{'ID': 7}")), json("id to ['/id', '/ID']"));

        lab.node.redeployEvents(files("string", "'mapping': {'fields': {'id': ['/id', '/ID']}}"));
        operator.retry(seen(row), "operator");

        assertBooked(row, "7");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            long | {'id': 1, 'amount': 30, 'amount': 70} | twice
            long | {'id': 1, 'amount': 9223372036825200000} | infinity
            json | {'id': 1, 'amount': ['b68a35a7-17ad-35b3-af2a-ae46edb4545a']} | REPLICA IDENTITY
            """)
    void aValueThatIsAmbiguousOrNoValueIsBookedOnceAfterAnEdit(String type, String body, String cause) {
        startOrder(type, "'mapping': {}", BOOK);
        Row row = parked(json(body), cause);
        assertThat(row.correlationKey()).contains("1");

        operator.editAndRetry(seen(row), json("{'id': 1, 'amount': 30}").getBytes(UTF_8), Map.of(), "operator", "30");

        assertBooked(row, "30");
    }

    @ParameterizedTest
    @CsvSource({"long, 9223372036825200000", "json:full, 12345678901234567.89"})
    void aNumberThatItsFieldCannotCarryIsBookedOnceFromAStringField(String type, String number) {
        startOrder(type, "'mapping': {}", BOOK);
        Row row = parked(json("{'id': 1, 'amount': " + number + "}"), "string");

        lab.node.redeployEvents(files("string", "'mapping': {}"));
        operator.retry(seen(row), "operator");

        assertBooked(row, number);
    }

    @Test
    void theFirstItemOfAListIsBookedOnceAfterTheEventHasGotTheList() {
        startOrder("string", "'mapping': {'root': '/orders/0'}", BOOK);
        Row row = parked(
                json("{'orders': [{'id': 1, 'amount': 30}, {'id': 2, 'amount': 70}]}"),
                "docs/recipes/batch.md",
                "a json field with the path /orders");

        Map<String, String> withList =
                new HashMap<>(files("string", "'mapping': {'root': '/orders/0', 'fields': {'all': '/orders'}}"));
        withList.put(key + ".event", ReaderLab.event(key, "id:string:key amount:string all:json"));
        lab.node.redeployEvents(withList);
        operator.retry(seen(row), "operator");

        assertBooked(row, "30");
    }

    @Test
    void messagesBehindOneWithASlowXPathAreStored_andItKeepsItsPlaceAndIsDeduplicated() {
        String options = XML + ", 'mapping': {'fields': {'amount': 'count(/o/line/../line/sku)'}},"
                + " 'policy': {'deduplication': {'key': 'content'}}, 'eventTransformerDelegateExpression': '${measure}'";
        startOrder("string", options, BOOK);
        ChannelId channel = new ChannelId(key, "");
        operator.pause(channel, ChannelPause.Scope.DELIVERY, "operator", "keeps the workers from reading");

        String large = "<o><id>1</id>" + "<line><sku>A</sku></line>".repeat(4000) + "</o>";
        String slow = lab.publish(key, large);
        String next = lab.publish(key, "<o><id>1</id><line><sku>A</sku></line></o>");
        Lab.eventually("both are stored", () -> !rows(next, "").isEmpty());
        assertThat(readAfter.get(0)).as("far below the limit of 30 s").isLessThan(Duration.ofSeconds(5));

        lab.node.redeployEvents(files("string", options.replace("/../line", "")));
        operator.resume(channel, "operator", null);

        assertBooked(settled(slow), "4000");
        lab.publish(key, large);
        Lab.eventually("the copy is dropped", () -> rows(slow, "").get(0).duplicates() == 1);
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
        instance = lab.startProcess(key, Map.of("id", "1"));
    }

    private Map<String, String> files(String type, String options) {
        return Map.of(
                key + ".event",
                ReaderLab.event(key, "id:string:key amount:" + type),
                key + ".channel",
                json(Models.channel(key, key + "-sub", "{}", "{'fixedValue': '" + key + "'}", ", " + json(options))));
    }

    private static String change(String id, String amount) {
        return json("{'op': 'u', 'after': {'id': %s, 'amount': '%s'}}".formatted(id, amount));
    }

    private Row parked(String body, String... advice) {
        return parkedAs("UNREADABLE", lab.publish(key, body), advice);
    }

    private Row parkedAs(String reason, String id, String... advice) {
        Row row = settled(id);
        assertThat(bookings).isEmpty();
        assertThat(row.state()).isEqualTo("PARKED");
        assertThat(row.reason()).isEqualTo(reason);
        assertThat(row.error()).contains(advice);
        return row;
    }

    private Row settled(String id) {
        Lab.eventually(
                "a delivery attempt", () -> !rows(id, " and STATE_ <> 'OPEN'").isEmpty());
        return rows(id, "").get(0);
    }

    private List<Row> rows(String id, String condition) {
        return lab.inbox.rows("MESSAGE_ID_ = '" + id + "'" + condition);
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
