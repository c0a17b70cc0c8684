package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each report of {@code docs/contributing/cases.md} has a test that exists, with the report's number in a comment. Each
 * guarantee of {@code docs/delivery.md} has a tag that tests use.
 */
class CasesTest {

    private static final Pattern NUMBER = Pattern.compile("#(\\d+)");
    private static final Pattern METHOD = Pattern.compile("`(\\w+)\\.(\\w+)#(\\w+)`");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"([^\"]+)\"\\)");

    private record Case(Set<String> numbers, String tests) {}

    private static List<Case> table() throws IOException {
        List<Case> cases = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("..", "docs", "contributing", "cases.md"))) {
            List<String> cells = Arrays.asList(line.split("\\|", -1));
            if (cells.size() == 6 && !cells.get(1).isBlank() && !cells.get(1).matches(" source |-+")) {
                cases.add(new Case(found(NUMBER, cells.get(1)), cells.get(4)));
            }
        }
        return cases;
    }

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            found.add(matcher.group(1));
        }
        return found;
    }

    @Test
    void eachReportHasATestThatRefersToIt() throws Exception {
        List<Case> cases = table();
        assertThat(cases).isNotEmpty();
        for (Case one : cases) {
            Set<String> named = new TreeSet<>();
            for (String header : headers(one.tests())) {
                named.addAll(found(NUMBER, header));
            }
            assertThat(named).as("numbers in the comments of %s", one.tests()).containsAll(one.numbers());
        }
    }

    @Test
    void eachGuaranteeHasATest() throws Exception {
        List<String> guarantees = Files.readAllLines(Path.of("..", "docs", "delivery.md")).stream()
                .dropWhile(line -> !line.startsWith("| guarantee |"))
                .takeWhile(line -> line.startsWith("|"))
                .filter(line -> line.startsWith("| ") && !line.startsWith("| guarantee |"))
                .toList();
        assertThat(guarantees).hasSize(11);
        Set<String> used = tagsInUse();
        String tags = Files.readString(Path.of("..", "CONTRIBUTING.md"));
        for (String guarantee : guarantees) {
            String name = guarantee.split("\\|", -1)[1].strip();
            assertThat(found(Pattern.compile("\\| " + name + " \\| `([a-z-]+)` \\|"), tags))
                    .as("the tag of %s", name)
                    .hasSize(1)
                    .isSubsetOf(used);
        }
    }

    /** A misspelt tag would leave its test out of a selection without notice. */
    @Test
    void eachTagIsDocumented() throws IOException {
        String tables = Files.readString(Path.of("..", "CONTRIBUTING.md"));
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

    /** Returns the comments and annotations of each test that a line names. It must name at least one, and all must exist. */
    private static List<String> headers(String line) throws IOException {
        List<String> headers = new ArrayList<>();
        for (MatchResult test : METHOD.matcher(line).results().toList()) {
            String header = header(test.group(1), test.group(2), test.group(3));
            assertThat(header).as("%s is a test", test.group()).containsPattern("@(Parameterized)?Test\\b");
            headers.add(header);
        }
        assertThat(headers).as("tests of %s", line).isNotEmpty();
        return headers;
    }

    /** Returns the text between a method's name and the blank line above it, or "" if there is no such method. */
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
