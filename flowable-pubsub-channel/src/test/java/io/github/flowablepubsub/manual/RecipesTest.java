package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the build snippets in the manual are excerpts of files that CI builds. An ellipsis in a snippet matches
 * any text.
 */
class RecipesTest {

    private static final String PART_OF = "part of: ";

    @Test
    void eachBuildSnippetInTheDocsMatchesTheFilesThatItIsQuotedFrom() {
        // Skip the pom.xml snippets of deployment.md: the sample's DeploymentCheck tests them by building them.
        List<Manual.Block> snippets = Stream.concat(
                        Manual.blocks("docs/versions.md").stream(),
                        Manual.blocks("docs/deployment.md").stream()
                                .filter(block -> !block.marker().equals("add to: pom.xml")))
                .filter(block -> block.language().matches("xml|groovy"))
                .toList();

        assertThat(snippets).isNotEmpty();
        for (Manual.Block snippet : snippets) {
            assertThat(snippet.marker()).as("the files of %s", snippet.text()).startsWith(PART_OF);
            for (String file : snippet.marker().substring(PART_OF.length()).split(" ", -1)) {
                assertThat(withoutSpaces(Manual.read(file)))
                        .as(file)
                        .containsSubsequence(withoutSpaces(snippet.text()).split("…", -1));
            }
        }
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\s", "");
    }
}
