package io.github.flowablepubsub.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.reading.FlowableJson;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bytes that reach the topic for nested values, and for values that come from a JSON tree. */
@Tag("extended")
class SentValuesTest {

    private static final int ROUNDS = Integer.getInteger("values.rounds", 3);
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    /** A value, and the JSON that a receiver must get for it. */
    private record Sent(@Nullable Object value, String json) {}

    public record Line(@Nullable Object item) {}

    /** The bean {@code lists}. */
    public static final class Copies {
        public List<?> of(Iterable<?> array) {
            return Lists.newArrayList(array);
        }
    }

    private static Lab lab;

    @BeforeAll
    static void startLab() {
        lab = Lab.start(TestDatabase.H2, Map.of("lists", new Copies()));
        channel("json", "");
        channel("xml", ", 'serializerType': 'xml'");
        channel(
                "keyed",
                ", 'orderingKey': {'eventField': 'v'}, 'cloudEvents': {'source': '/shop', 'subjectField': 'v'}");
        channel("lines", "");
    }

    @AfterAll
    static void closeLab() {
        lab.close();
    }

    /** Receivers rely on these exact bytes, also where a {@code string} field formats the value in another way. */
    private static Stream<Sent> plainValues() {
        return Stream.of(
                new Sent(null, "null"),
                new Sent("a \"b\"\n\\ä", "\"a \\\"b\\\"\\n\\\\ä\""),
                text("", ""),
                text("[1]", "[1]"),
                text('c', "c"),
                text(Currency.getInstance("EUR"), "EUR"),
                new Sent(true, "true"),
                new Sent((short) -7, "-7"),
                new Sent(7, "7"),
                new Sent(Long.MAX_VALUE, "9223372036854775807"),
                new Sent(BigInteger.TEN.pow(20), "100000000000000000000"),
                new Sent(0.1f, "0.1"),
                new Sent(5.0, "5.0"),
                new Sent(1e21, "1.0E21"),
                new Sent(new BigDecimal("19.90"), "19.90"),
                new Sent(new BigDecimal("1E+3"), "1E+3"),
                text(new byte[] {1, 2, 3}, "AQID"),
                text(new UUID(0, 1), "00000000-0000-0000-0000-000000000001"),
                text(URI.create("urn:order:1"), "urn:order:1"),
                text(DayOfWeek.MONDAY, "MONDAY"),
                text(Date.from(NOON), "2026-03-01T12:00:00.000+00:00"),
                text(Timestamp.from(NOON), "2026-03-01T12:00:00.000+00:00"),
                text(GregorianCalendar.from(NOON.atZone(ZoneOffset.UTC)), "2026-03-01T12:00:00.000+00:00"),
                text(java.sql.Date.valueOf("2026-03-01"), "2026-03-01"),
                text(Time.valueOf("12:00:00"), "12:00:00"),
                new Sent(Map.of(LocalDateTime.of(2026, 3, 1, 12, 0), 1), "{\"2026-03-01T12:00\":1}"),
                new Sent(JsonNodeFactory.instance.objectNode().put("n", 1), "{\"n\":1}"),
                new Sent(new Lines(), "[1]"),
                new Sent(List.of(), "[]"),
                new Sent(Map.of(), "{}"));
    }

    /** A supplier that Jackson can write by itself. */
    private static final class Lines implements Supplier<Object>, Iterable<Integer> {
        @Override
        public Object get() {
            return "unused";
        }

        @Override
        public Iterator<Integer> iterator() {
            return List.of(1).iterator();
        }
    }

    private static Stream<Sent> times() {
        return Stream.of(
                text(NOON, "2026-03-01T12:00:00Z"),
                text(LocalDate.of(2026, 3, 1), "2026-03-01"),
                text(LocalTime.of(12, 0, 1), "12:00:01"),
                text(LocalDateTime.of(2026, 3, 1, 12, 0), "2026-03-01T12:00:00"),
                text(NOON.atOffset(ZoneOffset.ofHours(2)), "2026-03-01T14:00:00+02:00"),
                text(NOON.atZone(ZoneId.of("Europe/Berlin")), "2026-03-01T13:00:00+01:00"),
                text(YearMonth.of(2026, 3), "2026-03"),
                text(Duration.ofMinutes(90), "PT1H30M"),
                text(Period.ofDays(14), "P14D"),
                text(ZoneId.of("Europe/Berlin"), "Europe/Berlin"));
    }

    private static Stream<Sent> trees() {
        return Stream.of("{\"sku\":\"A\",\"price\":19.90,\"tags\":[null]}", "[1,[]]", "\"P-1\"", "7", "true", "null")
                .flatMap(json -> Stream.of(
                        new Sent(FlowableJson.parse(json), json),
                        new Sent((Supplier<Object>) () -> FlowableJson.parse(json), json)));
    }

    @Test
    void nestedPlainValuesKeepTheirBytes() {
        assertNested(plainValues().toList());
    }

    @Test
    void everyValueCanBeNested() {
        assertNested(Stream.of(trees(), times(), plainValues())
                .flatMap(values -> values)
                .toList());
    }

    @Test
    void aNestedTimeHasTheTextOfAStringField() {
        times().forEach(time -> {
            assertThat(body("json", field("string", time.value))).isEqualTo("{\"v\":" + time.json + "}");
            assertThat(body("json", field("json", List.of(new Line(time.value)))))
                    .isEqualTo("{\"v\":[{\"item\":" + time.json + "}]}");
        });
    }

    /** Joda-Time comes with Flowable, and is no dependency of ours. */
    @Test
    void aJodaDateCanBeNested() throws ReflectiveOperationException {
        Object date = Class.forName("org.joda.time.LocalDate")
                .getConstructor(Object.class)
                .newInstance("2026-03-01");
        assertNested(List.of(text(date, "2026-03-01")));
    }

    @Test
    void aProcessSendsAJavaListOfTheLinesThatItHasReceived() {
        lab.node.deployEvents(Map.of("lines.event", Models.event("lines").replace("\"string\"}", "\"json\"}")));
        lab.node.deployProcess(Models.chain(
                "forward",
                Models.catchEvent("wait").replace("orderCompleted", "lines").replace("completedItems", "text"),
                Models.sendTask("send", "lines", "lines", "")
                        .replace("source=\"send\"", "source=\"${lists.of(text)}\"")));
        lab.startOrder("forward", "4711");
        String order = "{\"auftragId\":\"4711\",\"text\":[{\"sku\":\"A\",\"count\":2},{\"sku\":\"B\",\"count\":1}]}";

        lab.channel("orders", "{}", "{\"fixedValue\": \"lines\"}").publish("orders", order);

        Lab.eventually("the event", () -> !lab.server.published("lines").isEmpty());
        assertThat(lab.server.published("lines").get(0).getData().toStringUtf8())
                .isEqualTo(order);
    }

    @Test
    void anElementOfAJsonArrayLosesItsQuotes() {
        for (Object element : List.of(FlowableJson.parse("\"P-1\""), TextNode.valueOf("P-1"))) {
            PubsubMessage message = send("keyed", field("string", element));
            assertThat(message.getOrderingKey()).isEqualTo("P-1");
            assertThat(message.getAttributesMap()).containsEntry("ce-subject", "P-1");
            assertThat(message.getData().toStringUtf8()).isEqualTo("{\"v\":\"P-1\"}");
            assertThat(body("json", field("json", Map.of(element, 1)))).isEqualTo("{\"v\":{\"P-1\":1}}");
        }
    }

    @Test
    void anEmptyElementIsNeitherOrderingKeyNorSubject() {
        PubsubMessage message = send("keyed", field("string", FlowableJson.parse("\"\"")));
        assertThat(message.getOrderingKey()).isEmpty();
        assertThat(message.getAttributesMap()).doesNotContainKey("ce-subject");
    }

    @Test
    void aCloudEventsTimeFromAJsonTreeLosesItsQuotes() {
        assertThat(attribute("ce-time", "string", FlowableJson.parse("\"" + NOON + "\"")))
                .isEqualTo(NOON.toString());
    }

    @Test
    void aJsonFieldKeepsItsQuotes() {
        Object element = FlowableJson.parse("\"P-1\"");
        assertThat(attribute("v", "json", element)).isEqualTo("\"P-1\"");
        assertThat(body("xml", field("json", element))).contains("<v>\"P-1\"</v>");
    }

    @Test
    void theErrorNamesTheNestedValuesClass() {
        assertThatThrownBy(() -> send("json", field("json", List.of(Map.of("secret", new Object())))))
                .hasMessage("Field v of event values contains a java.lang.Object, which can't be written as JSON;"
                        + " replace it with text, a map, a record or a bean with getters");
    }

    /** Sends each value at a random depth among random others, in a JSON body, an XML body and an attribute. */
    private static void assertNested(List<Sent> values) {
        for (int seed = 0; seed < ROUNDS * values.size(); seed++) {
            Random random = new Random(seed);
            Sent nested = values.get(seed % values.size());
            for (int depth = random.nextInt(5); depth > 0; depth--) {
                nested = nest(nested, random.nextInt(5), values, random);
            }
            nested = nest(nested, random.nextInt(3), values, random);
            PubsubMessage message = send("json", field("json", nested.value), header("h", "json", nested.value));
            assertThat(message.getData().toStringUtf8()).as("seed %s", seed).isEqualTo("{\"v\":" + nested.json + "}");
            assertThat(message.getAttributesMap()).as("seed %s", seed).containsEntry("h", nested.json);
            assertThat(body("xml", field("json", nested.value)))
                    .as("seed %s", seed)
                    .contains("<v>" + nested.json + "</v>");
        }
    }

    /** Puts a value into a container. The first three kinds are those that a field takes directly. */
    private static Sent nest(Sent inner, int kind, List<Sent> others, Random random) {
        List<Sent> items = new ArrayList<>(List.of(inner));
        random.ints(random.nextInt(3), 0, others.size()).forEach(i -> items.add(others.get(i)));
        Collections.shuffle(items, random);
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        StringJoiner object = new StringJoiner(",", "{", "}");
        StringJoiner array = new StringJoiner(",", "[", "]");
        for (Sent item : items) {
            String name = "k" + map.size();
            map.put(name, item.value);
            object.add("\"" + name + "\":" + item.json);
            array.add(item.json);
        }
        return switch (kind) {
            case 0 -> new Sent(map, object.toString());
            case 1 -> new Sent(new ArrayList<>(map.values()), array.toString());
            case 2 -> new Sent(Collections.singleton(inner.value), "[" + inner.json + "]");
            case 3 -> new Sent(map.values().toArray(), array.toString());
            default -> new Sent(new Line(inner.value), "{\"item\":" + inner.json + "}");
        };
    }

    private static Sent text(Object value, String text) {
        return new Sent(value, "\"" + text + "\"");
    }

    private static EventPayloadInstance field(String type, @Nullable Object value) {
        return new EventPayloadInstanceImpl(new EventPayload("v", type), value);
    }

    private static EventPayloadInstance header(String name, String type, @Nullable Object value) {
        return new EventPayloadInstanceImpl(EventPayload.header(name, type), value);
    }

    private static String attribute(String name, String type, Object value) {
        return send("json", header(name, type, value)).getAttributesOrThrow(name);
    }

    private static String body(String channel, EventPayloadInstance field) {
        return send(channel, field).getData().toStringUtf8();
    }

    private static PubsubMessage send(String channel, EventPayloadInstance... fields) {
        lab.node.send(channel, new EventInstanceImpl("values", List.of(fields)));
        return Iterables.getLast(lab.server.published(channel));
    }

    private static void channel(String key, String options) {
        lab.server.createTopic(key);
        String file = "{'key': '%1$s', 'channelType': 'outbound', 'type': 'pubsub', 'topic': '%1$s' %2$s}"
                .formatted(key, options);
        lab.node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
    }
}
