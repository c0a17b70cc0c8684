package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the tests named in {@code docs/contributing/cases.md} exist, and that each guarantee in
 * {@code docs/delivery.md} has a JUnit tag that some test carries.
 */
class TestIndexTest {

    private static final Pattern METHOD = Pattern.compile("`(\\w+)\\.(\\w+)#(\\w+)`");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"([^\"]+)\"\\)");

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            found.add(matcher.group(1));
        }
        return found;
    }

    @Test
    void eachTestMethodListedInTheContributorDocsExists() throws IOException {
        String index = Files.readString(Path.of("..", "docs", "contributing", "cases.md"));
        List<MatchResult> tests = METHOD.matcher(index).results().toList();
        assertThat(tests).isNotEmpty();
        for (MatchResult test : tests) {
            assertThat(header(test.group(1), test.group(2), test.group(3)))
                    .as("%s is a test", test.group())
                    .containsPattern("@(Parameterized)?Test\\b");
        }
    }

    @Test
    void eachDocumentedDeliveryGuaranteeHasATaggedTest() throws Exception {
        List<String> guarantees = Files.readAllLines(Path.of("..", "docs", "delivery.md")).stream()
                .dropWhile(line -> !line.startsWith("| guarantee |"))
                .takeWhile(line -> line.startsWith("|"))
                .filter(line -> line.startsWith("| ") && !line.startsWith("| guarantee |"))
                .toList();
        assertThat(guarantees).isNotEmpty();
        Set<String> used = tagsInUse();
        String tags = Files.readString(Path.of("..", "docs", "contributing", "tests.md"));
        for (String guarantee : guarantees) {
            String name = guarantee.split("\\|", -1)[1].strip();
            assertThat(found(Pattern.compile("\\| " + name + " \\| `([a-z-]+)` \\|"), tags))
                    .as("the tag of %s", name)
                    .hasSize(1)
                    .isSubsetOf(used);
        }
    }

    /** A misspelt JUnit tag would silently exclude its test from runs that select tests by tag. */
    @Test
    void eachJUnitTagInUseIsListedInTheContributingGuide() throws IOException {
        String tables = Files.readString(Path.of("..", "docs", "contributing", "tests.md"));
        assertThat(tagsInUse()).isSubsetOf(found(Pattern.compile("\\| `([a-z-]+)` \\|"), tables));
    }

    private static Set<String> tagsInUse() throws IOException {
        Set<String> tags = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                tags.addAll(found(TAG, Files.readString(file)));
            }
        }
        return tags;
    }

    /**
     * Returns a test method's annotations, as the source text between the preceding blank line and the method's name.
     * Returns "" if there is no such method.
     */
    private static String header(String packageName, String type, String method) throws IOException {
        Path file = Path.of("src/test/java/io/github/flowablepubsub", packageName, type + ".java");
        for (String module : List.of("flowable-pubsub-channel", "flowable-pubsub-test")) {
            Path source = Path.of("..", module).resolve(file);
            if (Files.exists(source)) {
                String text = Files.readString(source);
                int name = text.indexOf(" void " + method + "(");
                return name < 0 ? "" : text.substring(text.lastIndexOf("\n\n", name), name);
            }
        }
        return "";
    }
}
