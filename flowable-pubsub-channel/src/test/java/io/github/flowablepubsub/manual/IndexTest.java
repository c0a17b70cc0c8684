package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the manual's index, which is also the site's sidebar. */
class IndexTest {

    private static final Path DOCS = Repository.ROOT.resolve("docs");
    private static final Pattern ENTRY = Pattern.compile("(?m)^ *\\* \\[.+?]\\(([^)#]+\\.md)\\): \\S");

    @Test
    void theIndexListsEachPageOnce() {
        List<Path> listed = ENTRY.matcher(Manual.read("docs/README.md"))
                .results()
                .map(entry -> DOCS.resolve(entry.group(1)).normalize())
                .toList();
        List<Path> pages = Repository.files(DOCS).stream()
                .filter(file -> file.toString().endsWith(".md") && !file.equals(DOCS.resolve("README.md")))
                .toList();

        assertThat(listed).doesNotHaveDuplicates();
        assertThat(pages)
                .isNotEmpty()
                .filteredOn(page -> !listed.contains(page))
                .as("pages that need a line in docs/README.md, of the form * [Title](page.md): one line")
                .isEmpty();
    }
}
