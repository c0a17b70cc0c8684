package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the release profile builds Javadoc for exactly the types that {@code docs/api.md} lists. */
class PublishedJavadocTest {

    private static final Path REPOSITORY = Path.of("..");
    private static final Pattern PACKAGE_ROW = Pattern.compile("(?m)^\\| `([a-z.]+)` \\|(.*)$");

    /**
     * Matches a top-level type name in {@code docs/api.md}. A listed member of an internal type is not matched, because
     * Javadoc would publish the internal type too.
     */
    private static final Pattern TOP_LEVEL_TYPE = Pattern.compile("`([A-Z]\\w+)`");

    private static final Pattern INCLUDE = Pattern.compile("<include>(.+\\.java)</include>");

    @Test
    void theReleaseProfileDocumentsExactlyTheApiTypes() throws IOException {
        List<String> included = INCLUDE.matcher(Files.readString(REPOSITORY.resolve("pom.xml")))
                .results()
                .map(include -> include.group(1))
                .toList();

        assertThat(included)
                .as("sourceFileIncludes of the release profile in pom.xml")
                .containsExactlyInAnyOrderElementsOf(apiSources());
    }

    private static List<String> apiSources() throws IOException {
        List<String> sources = new ArrayList<>();
        Matcher row = PACKAGE_ROW.matcher(Files.readString(REPOSITORY.resolve("docs/api.md")));
        while (row.find()) {
            String directory = row.group(1).replace('.', '/');
            TOP_LEVEL_TYPE
                    .matcher(row.group(2))
                    .results()
                    .forEach(type -> sources.add("**/" + directory + "/" + type.group(1) + ".java"));
        }
        return sources;
    }
}
