package io.github.flowablepubsub.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that each link within the repository leads to an existing file and heading. */
class LinksTest {

    /** Matches the target of a link or image, unless it has a scheme such as https. */
    private static final Pattern MARKDOWN_LINK =
            Pattern.compile("(?:]\\(|<img [^>]*src=\")([^)\"#:\\s]*)(?:#([^)\\s]+))?[)\" ]");

    private static final String PAGE = "(docs/[\\w/.-]+\\.md)";
    private static final Pattern PAGE_WITH_ANCHOR = Pattern.compile(PAGE + "(?:#([\\w-]+))?");
    private static final Pattern QUOTED_HEADING = Pattern.compile("\"([^\"\\\\\n]+)\\\\?\" in " + PAGE);
    private static final Pattern URL = Pattern.compile("https?://\\S+");
    private static final Pattern STRING_CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");

    /** Matches the names of text files. Scripts have no extension. */
    private static final Pattern TEXT_FILE =
            Pattern.compile("[^.]+|.*\\.(java|js|ts|html|json|ya?ml|xml|bpmn|channel|event|properties|sql|sh|tf|md)");

    @Test
    void eachLinkAndImageInMarkdownResolves() {
        assertAllResolve(Pattern.compile(".*\\.md"), LinksTest::markdownLinks);
    }

    @Test
    void eachPageNamedInAnErrorTextAlertRuleOrCommentResolves() {
        assertAllResolve(TEXT_FILE, LinksTest::namedPages);
    }

    private static void assertAllResolve(Pattern fileName, Function<Path, Stream<Link>> linksOfFile) {
        List<Link> links = Repository.files(Repository.ROOT).stream()
                .filter(file -> fileName.matcher(file.getFileName().toString()).matches())
                .flatMap(linksOfFile)
                .toList();

        assertThat(links).isNotEmpty();
        assertThat(links).filteredOn(Link::isBroken).as("broken links").isEmpty();
    }

    private static Stream<Link> markdownLinks(Path page) {
        return MARKDOWN_LINK.matcher(prose(page)).results().map(link -> {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            return new Link(page, target, link.group(2));
        });
    }

    private static Stream<Link> namedPages(Path file) {
        String joined = STRING_CONCATENATION.matcher(read(file)).replaceAll("");
        String text = URL.matcher(joined).replaceAll("");
        return Stream.concat(
                PAGE_WITH_ANCHOR
                        .matcher(text)
                        .results()
                        .map(link -> new Link(file, Repository.ROOT.resolve(link.group(1)), link.group(2))),
                QUOTED_HEADING
                        .matcher(text)
                        .results()
                        .map(link -> new Link(file, Repository.ROOT.resolve(link.group(2)), anchorOf(link.group(1)))));
    }

    /** Returns the anchor that GitHub generates from a heading. */
    private static String anchorOf(String heading) {
        return heading.replaceAll("^#+ ", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9 _-]", "")
                .replace(' ', '-');
    }

    /** Returns a page without its code blocks, whose comments can look like headings. */
    private static String prose(Path page) {
        return CODE_BLOCK.matcher(read(page)).replaceAll("");
    }

    /** Reads a file even if it is not valid UTF-8, as some test messages are not. */
    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Link(Path source, Path target, @Nullable String anchor) {

        boolean isBroken() {
            return !Files.exists(target) || (anchor != null && anchorsOfTarget().noneMatch(anchor::equals));
        }

        private Stream<String> anchorsOfTarget() {
            return prose(target).lines().filter(line -> line.startsWith("#")).map(LinksTest::anchorOf);
        }
    }
}
