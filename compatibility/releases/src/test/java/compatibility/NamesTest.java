package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every application property, channel option, route, JSON field and metric of the latest release still
 * exists.
 */
class NamesTest {

    private static List<String> current;

    @BeforeAll
    static void readCurrentNames() throws Exception {
        current = namesOf(Release.CURRENT);
    }

    @Test
    void propertyOptionRouteAndMetricNamesOfTheLatestReleaseStillExist() throws Exception {
        List<String> released = namesOf(Release.LATEST);

        assertThat(released)
                .contains(
                        "flowable.pubsub.relay.threads",
                        "inbound.policy.ack=afterStore",
                        "parameter POST pubsubinbox/channels/orders/resume scope",
                        "parameter POST pubsubinbox/sends/ID/retry instance",
                        "POST pubsubinbox/retry 200 .stalled BOOLEAN",
                        "a discard continues with before",
                        "metric flowable.pubsub.messages.parked COUNTER reason");
        assertThat(released.stream().filter(name -> !current.contains(name)))
                // The release's JSON schema listed this option, but a file that set it was refused.
                .filteredOn(name -> !name.startsWith("inbound.policy.events.*.parking.laterMessages"))
                .as("names that are gone")
                .isEmpty();
    }

    /** The names include each JSON field's type, of every route and of health. */
    @Test
    void theAppsJsonSettingsChangeNoResponse() throws Exception {
        List<String> names = probe(
                Release.CURRENT,
                "-Dspring.jackson.default-property-inclusion=non_empty",
                "-Dspring.jackson.property-naming-strategy=SNAKE_CASE",
                "-Dspring.jackson.json.write.write-numbers-as-strings=true",
                "-Dmanagement.endpoints.jackson.isolated-json-mapper=false");

        assertThat(current.stream().filter(name -> name.matches("(GET|POST) .*")))
                .contains("GET pubsubinbox/groups 200 .groups[].messages NUMBER")
                .isSubsetOf(names);
    }

    /** An HTTP route that {@code NamesProbe} never calls could be removed without failing a test. */
    @Test
    void theCompatibilityCheckCoversEveryDocumentedHttpRoute() throws IOException {
        List<String> routes = new ArrayList<>();
        for (String line : Release.CURRENT.read("docs/http-api.md").lines().toList()) {
            if (line.matches("\\| `(GET|POST)\\b.*")) {
                String method = line.startsWith("| `GET") ? "GET" : "POST";
                Pattern.compile("`(?:GET|POST)? ?([^`]*)`")
                        .matcher(line.split("\\|")[1])
                        .results()
                        .map(path -> path.group(1).replace("KEY", "orders").replaceAll("[A-Z]{2,}", "ID"))
                        .forEach(path -> routes.add(method + " pubsubinbox" + path + " 200"));
            }
        }
        assertThat(routes).hasSizeGreaterThanOrEqualTo(40);
        assertThat(routes.stream().filter(route -> !current.contains(route)))
                .as("routes that the probe has not called with success")
                .isEmpty();
    }

    /** Returns the names of a release's properties, channel options, routes, JSON fields and metrics, from its jars. */
    private static List<String> namesOf(Release release) throws Exception {
        return Stream.of(properties(release), options(release), probe(release))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> properties(Release release) throws IOException {
        return read(release.jar("starter"), "META-INF/spring-configuration-metadata.json")
                .get("properties")
                .findValuesAsText("name");
    }

    private static List<String> options(Release release) throws IOException {
        JsonNode schema = read(release.jar("channel"), "io/github/flowablepubsub/channel/channel.schema.json");
        List<String> options = new ArrayList<>();
        addOptions(options, "outbound", schema.get("then"));
        addOptions(options, "inbound", schema.get("else"));
        return options;
    }

    private static void addOptions(List<String> options, String path, JsonNode schema) {
        options.add(path);
        schema.path("enum").forEach(value -> options.add(path + "=" + value.asText()));
        if (schema.has("const")) {
            options.add(path + "=" + schema.get("const").asText());
        }
        schema.path("anyOf").forEach(alternative -> addOptions(options, path, alternative));
        schema.path("properties").forEachEntry((name, option) -> addOptions(options, path + "." + name, option));
        if (schema.path("additionalProperties").isObject()) {
            addOptions(options, path + ".*", schema.get("additionalProperties"));
        }
    }

    private static JsonNode read(Path jar, String resource) throws IOException {
        try (var files = FileSystems.newFileSystem(jar)) {
            return new ObjectMapper().readTree(Files.readString(files.getPath(resource)));
        }
    }

    private static List<String> probe(Release release, String... jvmOptions) throws Exception {
        Path names = Path.of("target", "names-" + release + ".txt");
        ProcessBuilder java = release.java(NamesProbe.class).redirectOutput(names.toFile());
        java.command().addAll(1, List.of(jvmOptions));
        Process process = java.start();
        try {
            assertThat(process.onExit().get(5, TimeUnit.MINUTES).exitValue())
                    .as(() -> contentOf(release.log(NamesProbe.class)))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(names);
    }
}
