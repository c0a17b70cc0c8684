package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that each value in a message is converted without loss to the field type in the event definition. If the value
 * can't be converted, the message is parked.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class DeclaredTypesTest {

    private static final String PARKED = "parked";
    private static final List<String> TYPES = List.of("string", "integer", "long", "double", "boolean", "json");

    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    void start() {
        Map<String, String> files = new HashMap<>();
        for (String type : TYPES) {
            files.put(
                    type + ".event",
                    """
                    {"key": "%1$s", "payload": [{"name": "measure", "type": "%1$s", "correlationParameter": true}]}
                    """
                            .formatted(type));
            files.put(
                    type + "-header.event",
                    """
                    {"key": "%1$s-header", "payload": [
                      {"name": "measure", "type": "%1$s", "correlationParameter": true, "header": true}]}
                    """
                            .formatted(type));
        }
        for (String format : List.of("json", "xml")) {
            lab.server.createTopic(format);
            lab.server.createSubscription(format + "-sub", format);
            files.put(
                    format + ".channel",
                    """
                    {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
                     "deserializerType": "%1$s", "eventKeyAttribute": "kind"}
                    """
                            .formatted(format));
        }
        lab.node.deployEvents(files);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    /** Lenient parsing would read non-numeric text as 0, and trigger the instance with the correlation key 0. */
    @Test
    void aNonNumericKeyDoesNotTriggerTheInstanceWithKeyZero() {
        lab.node.deployEvents(
                Map.of(
                        "b.event",
                        """
                {"key": "purchase", "payload": [{"name": "nr", "type": "integer", "correlationParameter": true}]}
                """));
        lab.channel("purchases", "{\"deduplication\": {\"key\": \"payload:nr\"}}", "{\"fixedValue\": \"purchase\"}");
        lab.node.deployProcess(Models.chain(
                "ordered",
                """
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>purchase</flowable:eventType>
                  <flowable:eventCorrelationParameter name="nr" value="${nr}"/>
                </extensionElements></intermediateCatchEvent>
                """,
                Models.userTask("afterwards")));
        String zero = order(0);
        String first = order(4711);
        String second = order(4712);
        String letters = lab.publish("purchases", "{\"nr\": \"secret\"}");
        lab.inbox.messageInState(lab.publish("purchases", "{\"nr\": \"4711\"}"), "DONE");
        lab.inbox.messageInState(lab.publish("purchases", "{\"nr\": \"4712\"}"), "DONE");
        InboxTable.Row row = lab.inbox.messageInState(letters, "PARKED");
        assertThat(row.reason()).isEqualTo("UNREADABLE");
        assertThat(row.error())
                .contains("nr", "purchase", "whole number", "text")
                .doesNotContain("secret");
        assertThat(List.of(lab.tasks(zero), lab.tasks(first), lab.tasks(second)))
                .containsExactly(0L, 1L, 1L);
    }

    private String order(int number) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey("ordered", Map.of("nr", number))
                .getId();
    }

    /**
     * A test case: a field's declared type, the published value, and the expected correlation key (or {@code PARKED}).
     */
    private record Case(String type, String value, @Nullable String read) {}

    private static Case read(String type, String value, String read) {
        return new Case(type, value, read);
    }

    private static Case parked(String type, String value) {
        return new Case(type, value, PARKED);
    }

    /** Returns a test case that expects the value to be read as null. */
    private static Case nothing(String type, String value) {
        return new Case(type, value, null);
    }

    @Test
    void jsonValuesAreReadInTheDeclaredTypeOrParked() {
        check(
                (value, type) -> lab.publish(
                        "json", ByteString.copyFromUtf8("{\"measure\": " + value + "}"), Map.of("kind", type)),
                read("integer", "4711", "4711"),
                read("integer", "\"4711\"", "4711"),
                read("integer", "\"-4711\"", "-4711"),
                read("integer", "4711.0", "4711"),
                read("integer", "\"4711.0\"", "4711"),
                nothing("integer", "null"),
                parked("integer", "\"\""),
                parked("integer", "\"abc\""),
                parked("integer", "\"0x10\""),
                parked("integer", "\"true\""),
                parked("integer", "true"),
                parked("integer", "3000000000"),
                parked("integer", "\"3000000000\""),
                parked("integer", "1.5"),
                parked("integer", "\"1.5\""),
                parked("integer", "{}"),
                parked("integer", "[4711]"),
                parked("integer", "1e99999"),
                parked("integer", "\"1e999999999\""),
                parked("integer", "\"1e-999999999\""),
                parked("integer", "\"" + "9".repeat(5_000_000) + "\""),
                read("long", "3000000000", "3000000000"),
                read("long", "\"9223372036854775807\"", "9223372036854775807"),
                parked("long", "9223372036854775808"),
                read("long", "9007199254740993.0", "9007199254740993"),
                parked("long", "\"abc\""),
                read("double", "1.5", "1.5"),
                read("double", "\"1.5\"", "1.5"),
                read("double", "3", "3.0"),
                read("double", "\"0.1\"", "0.1"),
                parked("double", "9007199254740993"),
                parked("double", "\"NaN\""),
                parked("double", "\"1e400\""),
                parked("double", "\"1e-400\""),
                parked("double", "1e400"),
                parked("double", "\"abc\""),
                read("boolean", "true", "true"),
                read("boolean", "\"true\"", "true"),
                read("boolean", "\"false\"", "false"),
                nothing("boolean", "null"),
                parked("boolean", "\"ja\""),
                parked("boolean", "1"),
                parked("boolean", "0"),
                read("string", "4711", "4711"),
                read("string", "1234567890123456789012345678901234567890", "1234567890123456789012345678901234567890"),
                read("string", "1.5", "1.5"),
                read("string", "true", "true"),
                read("string", "\"null\"", "null"),
                nothing("string", "null"),
                read("string", "1e400", "1e400"),
                parked("string", "{\"a\": 1}"),
                parked("string", "[4711]"),
                read("json", "{\"a\": [1, \"b\"]}", "{\"a\":[1,\"b\"]}"),
                read("json", "4711", "4711"),
                nothing("json", "null"));
    }

    @Test
    void xmlValuesAreReadInTheDeclaredTypeOrParked() {
        check(
                (value, type) -> lab.publish(
                        "xml",
                        ByteString.copyFromUtf8("<!-- Order --><m><measure>" + value + "</measure></m>"),
                        Map.of("kind", type)),
                read("integer", "4711", "4711"),
                read("integer", "\n  4711\n", "4711"),
                parked("integer", ""),
                parked("integer", "abc"),
                parked("integer", "3000000000"),
                parked("integer", "1.5"),
                parked("integer", "<a>47</a><b>11</b>"),
                read("long", "3000000000", "3000000000"),
                parked("long", "abc"),
                read("double", "1.5", "1.5"),
                parked("double", "NaN"),
                parked("double", "1d"),
                read("boolean", "true", "true"),
                read("boolean", "false", "false"),
                parked("boolean", "ja"),
                read("string", "4711", "4711"),
                read("string", "<![CDATA[47]]>&#x31;1", "4711"),
                read("json", "{\"a\": 1}", "{\"a\":1}"));
    }

    @Test
    void attributesAreReadInTheDeclaredTypeOrParked() {
        check(
                (value, type) -> lab.publish(
                        "json", ByteString.copyFromUtf8("{}"), Map.of("kind", type + "-header", "measure", value)),
                read("integer", "4711", "4711"),
                read("integer", "4711.0", "4711"),
                parked("integer", "abc"),
                parked("integer", "3000000000"),
                read("long", "0003000000000", "3000000000"),
                read("double", "1", "1.0"),
                parked("double", "much"),
                read("boolean", "TRUE", "true"),
                parked("boolean", "ja"),
                read("string", "4711", "4711"),
                read("json", "{}", "{}"));
    }

    private interface Publish {
        String publish(String value, String type);
    }

    private void check(Publish publish, Case... cases) {
        Map<String, Case> published = new LinkedHashMap<>();
        for (Case one : cases) {
            published.put(publish.publish(one.value(), one.type()), one);
        }
        Lab.eventually("all judged", () -> rows(published.keySet()).size() == cases.length);
        SoftAssertions all = new SoftAssertions();
        for (InboxTable.Row row : rows(published.keySet())) {
            Case one = Objects.requireNonNull(published.get(row.messageId()));
            String shown = one.value().substring(0, Math.min(50, one.value().length()));
            all.assertThat("UNREADABLE".equals(row.reason()) ? PARKED : row.correlationKey())
                    .as(one.type() + " " + shown)
                    .isEqualTo(one.read());
            if ("UNREADABLE".equals(row.reason())) {
                all.assertThat(row.error()).as(shown).contains("measure", one.type());
            }
        }
        all.assertAll();
    }

    private List<InboxTable.Row> rows(Set<String> ids) {
        List<InboxTable.Row> rows = new ArrayList<>(lab.inbox.rows("STATE_ in ('WAITING', 'PARKED')"));
        rows.removeIf(row -> !ids.contains(row.messageId()));
        return rows;
    }
}
