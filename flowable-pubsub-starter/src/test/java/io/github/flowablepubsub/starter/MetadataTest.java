package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Checks the property metadata that IDEs show, and the table in docs/configuration.md that is generated from the
 * metadata. If the table is out of date, the test rewrites it and fails once. Review and commit the new table.
 */
class MetadataTest {

    private static final String HEAD = "| property | type | default | meaning |\n|---|---|---|---|\n";

    @Test
    void everyPropertyIsDescribedAndInTheDocumentation() throws IOException {
        Map<String, String> rows = new TreeMap<>();
        for (JsonElement element : metadata().getAsJsonArray("properties")) {
            JsonObject property = element.getAsJsonObject();
            String name = property.get("name").getAsString();
            String description = property.get("description").getAsString();
            assertThat(description).as(name).isNotBlank();
            // Omits Spring Boot's standard endpoint properties, and those that the channel module documents.
            if (name.startsWith("flowable.pubsub.") && !name.matches("flowable\\.pubsub\\.(policy|consumer)\\..*")) {
                JsonElement value = property.get("defaultValue");
                rows.put(
                        name,
                        "| `%s` | %s | %s | %s%s. |\n"
                                .formatted(
                                        property.get("type").getAsString().startsWith("java.util.Map")
                                                ? name + ".*"
                                                : name,
                                        typeName(property.get("type").getAsString()),
                                        value == null ? "" : "`" + value.getAsString() + "`",
                                        description.substring(0, 1).toUpperCase(Locale.ROOT),
                                        description.substring(1).replaceAll("\\{@code ([^}]*)}", "`$1`")));
            }
        }
        Path page = Path.of("..", "docs", "configuration.md");
        String text = Files.readString(page);
        int from = text.indexOf(HEAD) + HEAD.length();
        String expected = text.substring(0, from)
                + String.join("", rows.values())
                + text.substring(text.indexOf("\n\n", from) + 1);
        if (!text.equals(expected)) {
            Files.writeString(page, expected);
        }
        assertThat(text).as("%s, now written anew", page).isEqualTo(expected);
    }

    @Test
    void theMetadataIncludesTheChannelDefaults() throws IOException {
        assertThat(metadata().toString())
                .contains(
                        "flowable.pubsub.policy.buffer.time-to-live", "flowable.pubsub.consumer.max-outstanding-bytes");
    }

    private static String typeName(String javaType) {
        return javaType.replaceAll("<.*|\\w+\\.", "")
                .replace("DataSize", "data size")
                .replace("ModelCheckMode", "warn, fail, off")
                .toLowerCase(Locale.ROOT);
    }

    private static JsonObject metadata() throws IOException {
        try (InputStream json = Objects.requireNonNull(
                PubSubProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json"))) {
            return JsonParser.parseReader(new InputStreamReader(json, StandardCharsets.UTF_8))
                    .getAsJsonObject();
        }
    }
}
