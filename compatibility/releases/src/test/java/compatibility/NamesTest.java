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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every name that a release offers still exists. The expected names are read from that release's own jars. */
class NamesTest {

    private static final Map<Release, List<String>> probed = new EnumMap<>(Release.class);

    @ParameterizedTest
    @EnumSource(names = {"SCHEMA_3", "SCHEMA_4", "SCHEMA_4_REVISION_2"})
    void applicationProperties(Release release) throws IOException {
        assertKept(properties(release), properties(Release.CURRENT), "flowable.pubsub.relay.threads");
    }

    @ParameterizedTest
    @MethodSource(Release.BASELINES)
    void channelOptionsAndTheirValues(Release baseline) throws IOException {
        assertKept(options(baseline), options(Release.CURRENT), "inbound.policy.ack=afterStore");
    }

    @ParameterizedTest
    @EnumSource(names = {"SCHEMA_3", "SCHEMA_4", "SCHEMA_4_REVISION_2"})
    void routesJsonFieldsAndMetrics(Release release) throws Exception {
        assertKept(probe(release), probe(Release.CURRENT), "metric flowable.pubsub.messages.parked COUNTER reason");
    }

    private static void assertKept(List<String> released, List<String> current, String example) {
        assertThat(released).contains(example);
        assertThat(released.stream().filter(name -> !current.contains(name)))
                .as("names that are gone")
                .isEmpty();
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

    private static List<String> probe(Release release) throws Exception {
        if (!probed.containsKey(release)) {
            Path names = Path.of("target", "names-" + release + ".txt");
            Process process = release.java(NamesProbe.class)
                    .redirectOutput(names.toFile())
                    .start();
            try {
                assertThat(process.onExit().get(5, TimeUnit.MINUTES).exitValue())
                        .as(() -> contentOf(release.log(NamesProbe.class)))
                        .isZero();
            } finally {
                process.destroyForcibly();
            }
            probed.put(release, Files.readAllLines(names));
        }
        return probed.get(release);
    }
}
