package io.github.flowablepubsub.reading;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the mapping paths proposed in an error make the failed message deliverable, and break no message that
 * worked before.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdvicePropertyTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern PROPOSAL = Pattern.compile("((?:mapping|eventFilter)[\\w.]+) to (\\[\".*?\"])");
    private static final int SEEDS = Integer.getInteger("advice.seeds", 40);
    private static final String CHANNEL = "orders";
    private static final List<String> EVENTS = List.of("paid", "packed");
    private static final String KEY = "orderId";
    private static final String SHOP = "shopId";

    /** The event's fields other than the correlation key. {@code id} is also a member of a CloudEvent's envelope. */
    private static final List<String> FIELDS = List.of("id", "amount", "currency", "city");

    /**
     * Changes of a name's spelling, such as {@code orderId} to {@code order_id}. The message's error text must propose
     * the new path, whether a field mapping or a filter reads the value.
     */
    private static final List<Change> NOTATIONS =
            List.of(new Change("Id$", "_id", false), new Change("Id$", "ID", false));

    /** Renames of a field after which the message's error text must propose the field's new path. */
    private static final List<Change> RENAMES =
            List.of(NOTATIONS.get(0), NOTATIONS.get(1), new Change("Id$", "IdV", false));

    /**
     * Changes that move a value elsewhere in the message. The message's error text need not propose a new path for
     * these changes.
     */
    private static final List<Change> MOVES = List.of(
            new Change("/(\\w+)$", "/head/$1", false),
            new Change("/(\\w+)$", "/head/$1", true),
            new Change(".*/", "attribute:", false),
            new Change("Id$", "/number", false),
            new Change("/(sale|payment)/", "/$1V/", true),
            new Change("/(sale|payment)/.*", "/$1V/other", false));

    private final Lab lab = Lab.start(TestDatabase.H2).channel(CHANNEL, "{}");
    private final PubSubInboxService operator = lab.node.pubsub.inbox();
    private int orders;

    private enum Format {
        JSON,
        XML,
        BINARY_MODE,
        STRUCTURED_MODE
    }

    /**
     * The body formats and path prefix of a channel under test.
     *
     * @param data the prefix of the channel's mapping paths, such as {@code /data} for a CloudEvent
     * @param formats the message formats that the channel can read before any proposed mapping is applied
     */
    private record Setup(String data, List<Format> formats) {
        static final Setup PLAIN = new Setup("", List.of(Format.JSON));
        static final Setup XML = new Setup("/o", List.of(Format.XML));
        static final Setup ENVELOPE = new Setup("/data", List.of(Format.BINARY_MODE, Format.STRUCTURED_MODE));
        static final Setup BINARY_SO_FAR = new Setup("", List.of(Format.BINARY_MODE));
    }

    /**
     * A publisher's change to the path of a field, as a regex replacement. With {@code withSiblings}, the other fields
     * of the same parent move too.
     */
    private record Change(String regex, String replacement, boolean withSiblings) {
        Map<String, String> of(String name, Map<String, String> paths) {
            String parent = Objects.requireNonNull(paths.get(name)).replaceFirst("\\w+$", "");
            Map<String, String> changed = new TreeMap<>(paths);
            changed.replaceAll((other, path) ->
                    other.equals(name) || (withSiblings && FIELDS.contains(other) && path.equals(parent + other))
                            ? path.replaceFirst(regex, replacement)
                            : path);
            return changed;
        }
    }

    /**
     * The layout of a test message. {@code paths} maps each field name to its path in the message, and {@code padding}
     * is the number of filler items that enlarge the body.
     */
    private record Shape(Format format, String event, Map<String, String> paths, int padding) {
        Shape(Format format, String event, Map<String, String> paths) {
            this(format, event, paths, 0);
        }
    }

    private record Sent(Shape shape, String id, String instance) {}

    @BeforeAll
    void deployReceivers() {
        EVENTS.forEach(event -> deployReceiver(event, KEY, ""));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    static IntStream seeds() {
        return IntStream.range(0, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theMappingThatAnErrorSuggestsFixesThatMessage_andBreaksNoOther(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Setup setup = List.of(Setup.PLAIN, Setup.XML, Setup.ENVELOPE, Setup.BINARY_SO_FAR)
                .get(seed % 4);
        ObjectNode options = options(setup);
        addSections(options, random, setup.data());
        List<Shape> working = deployWithWorkingShapes(options, setup);
        Map<String, String> paths = paths(options, "paid", setup);

        if (setup.equals(Setup.BINARY_SO_FAR) && random.nextInt(3) > 0) {
            followDataAdvice(new Shape(Format.STRUCTURED_MODE, "paid", paths), options, working);
            return;
        }
        String name = random.nextInt(4) == 0 ? SHOP : KEY;
        boolean renames = name.equals(SHOP) || random.nextInt(3) == 0;
        List<Change> recognised = name.equals(SHOP) ? NOTATIONS : RENAMES;
        List<Map<String, String>> changes = (renames ? recognised : MOVES)
                .stream()
                        .map(change -> change.of(name, paths))
                        .filter(changed -> !changed.equals(paths))
                        .toList();
        Shape broken = new Shape(oneOf(setup.formats(), random), "paid", oneOf(changes, random));

        assertThat(followAdvice(broken, options, working) || !renames)
                .as("%s has a proposal", broken)
                .isTrue();
    }

    @Test
    void aProposedMappingDoesNotBreakAnotherEventThatReadsTheFieldFromAnAttribute() throws IOException {
        deployReceiver("sent", "parcelId", ":header");
        deployReceiver("lost", "parcelId", "");
        ObjectNode options = options(Setup.PLAIN);
        deploy(options);
        Map<String, String> paths = paths(options, "sent", Setup.PLAIN);
        Shape header = new Shape(Format.JSON, "sent", new Change(".+", "attribute:parcelId", false).of(KEY, paths));
        Shape renamed = new Shape(Format.JSON, "lost", new Change(".+", "/parcel_id", false).of(KEY, paths));

        assertThat(followAdvice(renamed, options, List.of(header))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"JSON, /order_id, true", "JSON, /order_id/number, false", "XML, /order_id/number, false"})
    void aLargeBodyGetsNoWrongMappingProposal(Format format, String path, boolean proposed) throws IOException {
        Setup setup = format == Format.XML ? Setup.XML : Setup.PLAIN;
        ObjectNode options = options(setup);
        List<Shape> working = deployWithWorkingShapes(options, setup);
        Map<String, String> paths = new Change(".+", path, false).of(KEY, paths(options, "paid", setup));

        assertThat(followAdvice(new Shape(format, "paid", paths, 50_001), options, working))
                .isEqualTo(proposed);
    }

    @Test
    void theSuggestedMappingWorksIfACloudEventsDataHasAFieldNamedData() throws IOException {
        Setup setup = Setup.ENVELOPE;
        ObjectNode options = options(setup);
        List<Shape> working = deployWithWorkingShapes(options, setup);
        Map<String, String> paths = new Change("^", "/data", false).of(KEY, paths(options, "paid", setup));

        assertThat(followAdvice(new Shape(Format.BINARY_MODE, "paid", paths), options, working))
                .isTrue();
    }

    @Test
    void fieldsThatHaveMovedTogetherAreDeliveredWithTheirOldAndNewPaths() {
        ObjectNode options = options(Setup.PLAIN);
        List<Shape> working = deployWithWorkingShapes(options, Setup.PLAIN);
        Map<String, String> paths = MOVES.get(1).of(KEY, paths(options, "paid", Setup.PLAIN));
        Sent sent = publish(new Shape(Format.JSON, "paid", paths));
        InboxMessage row = settled(sent);
        assertThat(row.error())
                .contains("/head/orderId exists", "to the old and the new path, and likewise for each field")
                .doesNotContainPattern(PROPOSAL);

        ObjectNode fields = options.withObject("/mapping/fields");
        Maps.filterKeys(paths, name -> !name.equals(SHOP))
                .forEach((name, path) -> fields.putArray(name).add("/" + name).add(path));

        retry(sent, row, options, working);
    }

    /** Publishes the first structured CloudEvent of a channel, and puts {@code /data} before the mapping's paths. */
    private void followDataAdvice(Shape structured, ObjectNode options, List<Shape> working) throws IOException {
        Sent sent = publish(structured);
        InboxMessage row = settled(sent);
        assertThat(row.error()).doesNotContainPattern(PROPOSAL);
        if (!structured.paths().toString().contains("referenceId")) {
            assertThat(row.error()).contains(".root, and begin every path into the CloudEvent's data with /data");
        }

        ObjectNode mapping =
                (ObjectNode) JSON.readTree(options.get("mapping").toString().replace("\"/", "\"/data/"));
        options.set("mapping", mapping.has("root") ? mapping : mapping.put("root", "/data"));

        retry(sent, row, options, working);
    }

    /**
     * Publishes a message that the channel parks or filters, deploys the paths that the error text proposes, and
     * retries the message. Returns false if the error proposed nothing.
     */
    private boolean followAdvice(Shape broken, ObjectNode options, List<Shape> working) throws IOException {
        Sent sent = publish(broken);
        InboxMessage row = settled(sent);
        assertThat(row.state()).as("%s", broken).isIn(MessageState.PARKED, MessageState.DISCARDED);
        String error = Objects.requireNonNull(row.error());
        List<MatchResult> proposals = PROPOSAL.matcher(error).results().toList();
        if (proposals.isEmpty()) {
            return false;
        }
        for (MatchResult proposal : proposals) {
            JsonPointer option = JsonPointer.compile("/" + proposal.group(1).replace('.', '/'));
            options.withObject(option.head())
                    .set(option.last().getMatchingProperty(), JSON.readTree(proposal.group(2)));
        }
        retry(sent, row, options, working);
        return true;
    }

    private void retry(Sent sent, InboxMessage row, ObjectNode options, List<Shape> working) {
        deploy(options);
        assertThat(operator.retry(row.seen(), "erika")).isInstanceOf(RepairResult.Done.class);

        assertAllAreBooked(working, String.valueOf(row.error()));
        assertBookedOnce(sent, String.valueOf(row.error()));
    }

    private List<Shape> deployWithWorkingShapes(ObjectNode options, Setup setup) {
        deploy(options);
        List<Shape> working = new ArrayList<>();
        for (String event : EVENTS) {
            setup.formats().forEach(format -> working.add(new Shape(format, event, paths(options, event, setup))));
        }
        assertAllAreBooked(working, "before the change");
        return working;
    }

    private void assertAllAreBooked(List<Shape> shapes, String context) {
        List<Sent> all = shapes.stream().map(this::publish).toList();
        all.forEach(sent -> assertBookedOnce(sent, context));
    }

    private void assertBookedOnce(Sent sent, String context) {
        InboxMessage row = settled(sent);
        assertThat(row.state())
                .as("%s, %s. Now: %s", sent.shape(), context, row.error())
                .isEqualTo(MessageState.DONE);
        assertThat(lab.node.engine.getRuntimeService().getVariables(sent.instance()))
                .as("%s, %s", sent.shape(), context)
                .containsAllEntriesOf(Maps.toMap(FIELDS, field -> "the " + field));
        assertThat(lab.tasks(sent.instance())).isOne();
    }

    private InboxMessage settled(Sent sent) {
        String where = "MESSAGE_ID_ = '" + sent.id() + "' and STATE_ <> 'OPEN'";
        Lab.eventually("a delivery attempt", () -> !lab.inbox.rows(where).isEmpty());
        return operator.get(lab.inbox.rows(where).get(0).id()).orElseThrow();
    }

    private static ObjectNode options(Setup setup) {
        boolean cloudEvents = setup.formats().contains(Format.BINARY_MODE);
        ObjectNode options = JSON.createObjectNode()
                .put("key", CHANNEL)
                .put("channelType", "inbound")
                .put("type", "pubsub")
                .put("subscription", CHANNEL + "-sub")
                .put("deserializerType", setup.equals(Setup.XML) ? "xml" : "json")
                .put("eventKeyAttribute", cloudEvents ? "ce-type" : "type");
        if (cloudEvents) {
            options.putObject("channelEventKeyDetection").put("jsonField", "type");
        }
        if (setup.equals(Setup.ENVELOPE)) {
            options.putObject("mapping").put("root", setup.data());
        }
        options.putArray("eventFilter")
                .addObject()
                .put("path", (cloudEvents ? "/data" : setup.data()) + "/" + SHOP)
                .putArray("in")
                .add("the " + SHOP);
        return options;
    }

    /** Randomly adds a root, a field path and a required field to the shared mapping and to each event's mapping. */
    private static void addSections(ObjectNode options, SplittableRandom random, String data) {
        List<String> sections = List.of("", "/events/paid", "/events/packed");
        List<String> parents = List.of("/sale", "/payment", "/parcel");
        for (int i = 0; i < sections.size(); i++) {
            ObjectNode section = options.withObject("/mapping" + sections.get(i));
            if (random.nextInt(3) == 0) {
                section.put("root", data + parents.get(i));
            }
            if (random.nextInt(4) == 0) {
                section.putObject("fields").put(KEY, data + parents.get(i) + "/referenceId");
            }
            if (random.nextInt(4) == 0) {
                section.putArray("required").add(KEY);
            }
        }
    }

    /**
     * Returns the path at which the channel reads each field, by field name and without the prefix
     * {@code setup.data()}.
     */
    private static Map<String, String> paths(ObjectNode options, String event, Setup setup) {
        JsonNode shared = options.path("mapping");
        JsonNode own = shared.path("events").path(event);
        String root = own.path("root").asText(shared.path("root").asText(setup.data()));
        Map<String, String> paths = new TreeMap<>(Maps.toMap(FIELDS, field -> root + "/" + field));
        paths.put(
                KEY, own.at("/fields/" + KEY).asText(shared.at("/fields/" + KEY).asText(root + "/" + KEY)));
        paths.replaceAll((name, path) -> path.substring(setup.data().length()));
        paths.put(SHOP, "/" + SHOP);
        return paths;
    }

    /** Starts an order instance, and publishes a message of the given shape for it. */
    private Sent publish(Shape shape) {
        String order = "A-" + ++orders;
        ObjectNode data = JSON.createObjectNode();
        Map<String, String> attributes = new HashMap<>();
        shape.paths().forEach((name, path) -> {
            String value = name.equals(KEY) ? order : "the " + name;
            if (path.startsWith(Source.ATTRIBUTE)) {
                attributes.put(path.substring(Source.ATTRIBUTE.length()), value);
            } else {
                JsonPointer pointer = JsonPointer.compile(path);
                data.withObject(pointer.head())
                        .put(pointer.last().getMatchingProperty(), value)
                        .put("note", "n");
            }
        });
        IntStream.range(0, shape.padding())
                .forEach(i -> data.withArray("/lines").add(i));
        ObjectNode body = shape.format() == Format.STRUCTURED_MODE
                ? JSON.createObjectNode().set("data", data)
                : data;
        Map<String, String> context = Map.of("specversion", "1.0", "type", shape.event(), "id", "e-" + orders);
        switch (shape.format()) {
            case JSON, XML -> attributes.put("type", shape.event());
            case BINARY_MODE -> context.forEach((name, value) -> attributes.put("ce-" + name, value));
            case STRUCTURED_MODE -> context.forEach(body::put);
        }
        String instance = lab.startOrder(shape.event(), order);
        String text = shape.format() == Format.XML ? xml("o", body) : body.toString();
        return new Sent(shape, lab.server.publish(CHANNEL, text, attributes), instance);
    }

    private static String xml(String name, JsonNode node) {
        StringBuilder content = new StringBuilder(node.asText());
        if (node.isArray()) {
            node.forEach(item -> content.append(xml("item", item)));
        }
        node.properties().forEach(member -> content.append(xml(member.getKey(), member.getValue())));
        return "<" + name + ">" + content + "</" + name + ">";
    }

    /** Deploys an event, and a process that creates a user task each time it receives the event. */
    private void deployReceiver(String event, String key, String flags) {
        String fields = FIELDS.stream().map(field -> " " + field + ":string").collect(Collectors.joining());
        String variables = FIELDS.stream()
                .map("<flowable:eventOutParameter source='%1$s' target='%1$s'/>"::formatted)
                .collect(Collectors.joining());
        String wait =
                """
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="%s" value="${auftragId}"/>%s
                </extensionElements></intermediateCatchEvent>
                """
                        .formatted(event, key, variables);
        lab.node.deployEvents(Map.of(event + ".event", ReaderLab.event(event, key + ":string:key" + flags + fields)));
        lab.node.deployProcess(Models.definitions(
                event, Models.chainOf(wait, Models.userTask("booked")) + Models.flow("wait", "wait")));
    }

    private void deploy(ObjectNode options) {
        lab.node.deployEvents(Map.of(CHANNEL + ".channel", options.toString()));
        // Calling preview makes the node load the new channel version immediately.
        operator.preview(new ChannelId(CHANNEL, ""), new byte[0], Map.of());
    }

    private static <T> T oneOf(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
