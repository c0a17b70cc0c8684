package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.model.EventModel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an event with more fields does not cause more passes over the body, or more work per JSON or XML element.
 */
@Tag("flat-cost")
class ReadingCostTest {

    private static List<EventPayloadInstance> read(
            Body body, int fields, Mapping mapping, ValueTransformer transformer) {
        EventModel event = new EventModel();
        IntStream.range(0, fields).forEach(i -> event.addPayload("f" + i, "json"));
        PayloadReader reader = new PayloadReader(
                event, mapping, new MappingAdvice() {}, List.of(), body, Map.of(), FixTarget.PUBLISHER);
        reader.read(field -> true, transformer);
        return reader.payload();
    }

    private static int passes(int fields, ValueTransformer transformer) {
        JsonSource json = JsonSource.of(IntStream.range(0, 30)
                .mapToObj(i -> "\"f%d\": [%d]".formatted(i, i))
                .collect(Collectors.joining(",", "{", "}")));
        AtomicInteger passes = new AtomicInteger();
        Body body = new TreeBody(
                visitor -> {
                    passes.incrementAndGet();
                    json.accept(visitor);
                },
                Limits.NONE);

        assertThat(read(body, fields, Mapping.NONE, transformer).get(fields - 1).getValue())
                .hasToString("[" + (fields - 1) + "]");
        return passes.get();
    }

    /**
     * Two passes are expected. The first only checks the size limits, so that no JSON tree is allocated for an
     * oversized body. The second builds all fields.
     */
    @Test
    void aBodyIsParsedTwiceHoweverManyJsonFieldsTheEventHas() {
        ValueTransformer stock = new ValueTransformer((field, node) -> node, (field, node) -> node);

        assertThat(List.of(passes(3, null), passes(30, null), passes(30, stock)))
                .containsOnly(2);
    }

    @Test
    void fieldsMappedToOverlappingJsonPathsGetIndependentCopies() {
        Body body = new TreeBody(JsonSource.of("{\"a\": {\"b\": [1]}}"), Limits.NONE);
        List<EventPayloadInstance> fields = read(
                body,
                3,
                new Mapping(
                        "",
                        Map.of("f0", List.of("/a"), "f1", List.of("/a/b"), "f2", List.of("/a/b")),
                        Set.of(),
                        Set.of()),
                null);

        FlowableJson.add(fields.get(1).getValue(), null, FlowableJson.array());
        assertThat(fields)
                .extracting(field -> field.getValue().toString())
                .containsExactly("{\"b\":[1]}", "[1,[]]", "[1]");
    }

    /** The estimate of a tree's heap does not count the names. */
    @Test
    void theObjectsOfATreeShareTheirNames() throws ReflectiveOperationException {
        Object[] names = new Object[2];
        int i = 0;
        for (Object item : (Iterable<?>) FlowableJson.parse("[{\"sku\": 1}, {\"sku\": []}]")) {
            Set<?> members = (Set<?>) item.getClass().getMethod("properties").invoke(item); // Jackson 2 or 3
            names[i++] = ((Map.Entry<?, ?>) members.iterator().next()).getKey();
        }

        assertThat(names[1]).isEqualTo("sku").isSameAs(names[0]);
    }

    private static int comparisonsForAbsentFields(int members) {
        AtomicInteger reads = new AtomicInteger();
        List<Source> expected = new AbstractList<>() {
            @Override
            public Source get(int index) {
                reads.incrementAndGet();
                return Source.of("/parent" + index + "/x");
            }

            @Override
            public int size() {
                return 30;
            }
        };
        Body body = new TreeBody(JsonSource.of("{\"o\": {" + "\"a\": 1,".repeat(members) + "\"b\": 1}}"), Limits.NONE);
        assertThat(new MessagePaths(expected, body, Set.of()).member("b")).isPresent();
        return reads.get();
    }

    @Test
    void searchingForMissingFieldsTakesNoMorePathComparisonsInALargerBody() {
        assertThat(comparisonsForAbsentFields(1000)).isEqualTo(comparisonsForAbsentFields(10));
    }

    @Test
    void evaluatingTheFilterAndReadingRequiredFieldsParseTheBodyOnlyOnce() {
        AtomicInteger passes = new AtomicInteger();
        Body body = new TreeBody(
                visitor -> {
                    passes.incrementAndGet();
                    JsonSource.of("{\"kind\": {}, \"b\": 1}").accept(visitor);
                },
                Limits.NONE);
        EventModel event = new EventModel();
        Mapping mapping = new Mapping("", Map.of("f", List.of("/a", "/b")), Set.of(), Set.of("f"));
        event.addPayload("f", "long");
        List<Location> next = mapping.locations(event.getPayload("f"));
        PayloadReader reader = new PayloadReader(
                event, mapping, new MappingAdvice() {}, List.of(), body, Map.of(), FixTarget.PUBLISHER);

        assertThat(new EventFilter(
                                List.of(new EventFilter.Condition("", List.of("/kind"), null)), body, Map.of(), false)
                        .rejections(next))
                .isEmpty();
        reader.read(field -> true, null);
        reader.checkRequired(field -> true);

        assertThat(passes).hasValue(1);
    }

    @Test
    void filteringOnAnArrayAndDetectingUnreadArrayItemsParseTheBodyOnlyOnce() {
        AtomicInteger passes = new AtomicInteger();
        Body body = new TreeBody(
                visitor -> {
                    passes.incrementAndGet();
                    JsonSource.of("{\"tags\": [1, 2], \"orders\": [{\"f\": 1}, {}]}")
                            .accept(visitor);
                },
                Limits.NONE);
        EventModel event = new EventModel();
        event.addPayload("f", "long");
        Mapping mapping = new Mapping("/orders/0", Map.of(), Set.of(), Set.of());
        var conditions = List.of(
                new EventFilter.Condition("", List.of("/tags"), List.of("2")),
                new EventFilter.Condition("", List.of("/a/b"), null));
        PayloadReader reader = new PayloadReader(
                event, mapping, new MappingAdvice() {}, List.of(), body, Map.of(), FixTarget.PUBLISHER);

        assertThat(new EventFilter(conditions, body, Map.of(), false)
                        .rejections(mapping.locations(event.getPayload("f"))))
                .extracting(EventFilter.Rejection::text)
                .containsExactly("/a/b has no value");
        reader.read(field -> true, null);

        assertThatThrownBy(reader::checkNoBatch).hasMessageContaining("/orders/0");
        assertThat(passes).hasValue(1);
    }

    private static long bytesAllocatedForAbsent(int fields) {
        EventModel event = new EventModel();
        IntStream.range(0, fields).forEach(i -> event.addPayload("declared" + letters(i), "string"));
        String json = IntStream.range(0, fields)
                .mapToObj(i -> "\"strangers" + letters(i) + "\": 1")
                .collect(Collectors.joining(",", "{", "}"));
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();
        PayloadReader reader = new PayloadReader(
                event,
                Mapping.NONE,
                new MappingAdvice() {},
                List.of(),
                new TreeBody(JsonSource.of(json), Limits.NONE),
                Map.of(),
                FixTarget.PUBLISHER);
        reader.read(field -> true, null);
        assertThat(reader.diagnose(field -> true)).isNotEmpty();
        assertThat(reader.explainRenamed(reader.missing(field -> true))).isEmpty();
        return thread.getCurrentThreadAllocatedBytes() - before;
    }

    private static String letters(int number) {
        return "%03d"
                .formatted(number)
                .chars()
                .mapToObj(digit -> Character.toString(digit - '0' + 'a'))
                .collect(Collectors.joining());
    }

    /** Comparing two names allocates memory, so the allocated bytes measure the number of comparisons. */
    @Test
    void theCostOfLookingForRenamedFieldsDoesNotGrowQuadratically() {
        // Warm up, so that class loading is not measured.
        assertThat(bytesAllocatedForAbsent(10)).isPositive();

        assertThat(bytesAllocatedForAbsent(1000)).isLessThan(15 * bytesAllocatedForAbsent(100));
    }

    private static long bytesAllocatedForXml(int fields) {
        String xml = IntStream.range(0, 100)
                .mapToObj(i -> ("<p:f" + i + ">1</p:f" + i + ">").repeat(i == 0 ? 5000 : 1))
                .collect(Collectors.joining("", "<o>", "<p:unused/>".repeat(5000) + "</o>"));
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();
        assertThat(read(Decoder.xml().open(xml.getBytes(UTF_8), Map.of(), Limits.NONE), fields, Mapping.NONE, null))
                .hasSize(fields);
        return thread.getCurrentThreadAllocatedBytes() - before;
    }

    /** Comparing a prefixed name allocates memory, so the allocated bytes measure the number of comparisons. */
    @Test
    void theCostOfReadingXmlBarelyGrowsWithTheNumberOfEventFields() {
        // Warm up, so that class loading is not measured.
        assertThat(bytesAllocatedForXml(1)).isPositive();

        assertThat(bytesAllocatedForXml(100)).isLessThan(2 * bytesAllocatedForXml(3));
    }
}
