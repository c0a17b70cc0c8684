package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Where an error proposes paths, applying them reads that message, and still reads those that worked. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdvicePropertyTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern PROPOSAL = Pattern.compile("((?:mapping|eventFilter)[\\w.]+) to (\\[\".*?\"])");
    private static final int SEEDS = 80;

    /** The publisher's changes, as regular expression and replacement for a path. Each must lead to a proposal. */
    private static final List<List<String>> RENAMES =
            List.of(List.of("Id$", "_id"), List.of("Id$", "ID"), List.of("Id$", "IdV"));

    /** Changes after which a proposal may be impossible. */
    private static final List<List<String>> MOVES = List.of(
            List.of("/(\\w+)$", "/head/$1"),
            List.of(".*/", "attribute:"),
            List.of("Id$", "/number"),
            List.of("/(data|payment)/", "/$1V/"),
            List.of("/(data|payment)/.*", "/$1V/other"));

    private final ReaderLab lab = new ReaderLab();
    private final List<String> events = List.of(event("orderId:string:key"), event("orderId:string:key"));

    private record Message(String body, Map<String, String> attributes) {
        ReaderLab.Result readBy(ReaderLab.Channel channel) {
            return channel.read(body.getBytes(UTF_8), attributes);
        }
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
    void aProposalRepairsItsMessage_andBreaksNoOther(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        boolean xml = random.nextInt(3) == 0;
        String top = xml ? "/o" : "";
        String shop = top + "/shopId";
        ObjectNode options = options(random, top).put("deserializerType", xml ? "xml" : "json");
        options.putArray("eventFilter")
                .addObject()
                .put("path", shop)
                .putArray("in")
                .add("7");
        ReaderLab.Channel before = deploy(options);
        List<Message> messages = new ArrayList<>();
        events.forEach(event -> messages.add(message(xml, event, keyPath(options, event, top), shop)));
        assertAllAreRead(messages, before, "before the change");

        boolean ofFilter = random.nextInt(4) == 0;
        boolean renames = ofFilter || random.nextBoolean();
        List<List<String>> changes = renames ? RENAMES : MOVES;
        List<String> change = changes.get(random.nextInt(changes.size()));
        UnaryOperator<String> changed = path -> path.replaceFirst(change.get(0), change.get(1));
        String key = keyPath(options, events.get(0), top);
        Message broken = ofFilter
                ? message(xml, events.get(0), key, changed.apply(shop))
                : message(xml, events.get(0), changed.apply(key), shop);

        String error = broken.readBy(before).reading().toString();
        if (apply(error, options)) {
            messages.add(broken);
            assertAllAreRead(messages, deploy(options), error);
        } else {
            assertThat(renames).as("%s has no proposal: %s", broken, error).isFalse();
        }
    }

    @Test
    void aProposalLeavesAnotherEventItsHeader() throws IOException {
        ObjectNode options = JSON.createObjectNode().put("eventKeyAttribute", "type");
        Message header = message(false, event("parcelId:string:key:header"), "attribute:parcelId");
        Message renamed = message(false, event("parcelId:string:key"), "/parcel_id");
        ReaderLab.Channel before = deploy(options);
        assertAllAreRead(List.of(header), before, "before the change");

        String error = renamed.readBy(before).reading().toString();

        assertThat(apply(error, options)).isTrue();
        assertAllAreRead(List.of(header, renamed), deploy(options), error);
    }

    /** Gives the shared section and that of each event a root, a path and a required field, or not. */
    private ObjectNode options(SplittableRandom random, String top) {
        ObjectNode options = JSON.createObjectNode().put("eventKeyAttribute", "type");
        List<String> sections = List.of("", "/events/" + events.get(0), "/events/" + events.get(1));
        List<String> parents = List.of("/data", "/payment", "/parcel");
        for (int i = 0; i < sections.size(); i++) {
            ObjectNode section = options.withObject("/mapping" + sections.get(i));
            if (random.nextInt(3) == 0) {
                section.put("root", top + parents.get(i));
            }
            if (random.nextInt(4) == 0) {
                section.putObject("fields").put("orderId", top + parents.get(i) + "/referenceId");
            }
            if (random.nextInt(4) == 0) {
                section.putArray("required").add("orderId");
            }
        }
        return options;
    }

    private static String keyPath(ObjectNode options, String event, String top) {
        JsonNode shared = options.path("mapping");
        JsonNode own = shared.path("events").path(event);
        String byName = own.path("root").asText(shared.path("root").asText(top)) + "/orderId";
        return own.at("/fields/orderId").asText(shared.at("/fields/orderId").asText(byName));
    }

    /** Sets each option as the error proposes, and returns whether there was one. */
    private static boolean apply(String error, ObjectNode options) throws IOException {
        List<MatchResult> proposals = PROPOSAL.matcher(error).results().toList();
        for (MatchResult proposal : proposals) {
            JsonPointer option = JsonPointer.compile("/" + proposal.group(1).replace('.', '/'));
            options.withObject(option.head())
                    .set(option.last().getMatchingProperty(), JSON.readTree(proposal.group(2)));
        }
        return !proposals.isEmpty();
    }

    /** Builds a message that has the value 7 at each path. */
    private static Message message(boolean xml, String event, String... paths) {
        ObjectNode body = JSON.createObjectNode();
        Map<String, String> attributes = new HashMap<>(Map.of("type", event));
        for (String path : paths) {
            if (path.startsWith(Source.ATTRIBUTE)) {
                attributes.put(path.substring(Source.ATTRIBUTE.length()), "7");
            } else {
                JsonPointer pointer = JsonPointer.compile(path);
                body.withObject(pointer.head())
                        .put(pointer.last().getMatchingProperty(), "7")
                        .put("note", "n");
            }
        }
        return new Message(xml ? xml(body) : body.toString(), attributes);
    }

    private static String xml(JsonNode node) {
        return node.asText()
                + node.properties().stream()
                        .map(member -> "<%s>%s</%1$s>".formatted(member.getKey(), xml(member.getValue())))
                        .collect(Collectors.joining());
    }

    private static void assertAllAreRead(List<Message> messages, ReaderLab.Channel channel, String context) {
        for (Message message : messages) {
            assertThat(message.readBy(channel).text())
                    .as("%s, %s", message, context)
                    .endsWith("Id=7}");
        }
    }

    private String event(String fields) {
        return lab.channel(fields, "").registered().id().key();
    }

    private ReaderLab.Channel deploy(ObjectNode options) {
        String json = options.toString();
        return lab.channel("unused:string", json.substring(1, json.length() - 1));
    }
}
