package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Recipes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the manual quotes its build files and recipes correctly. An ellipsis in a quote matches any text. */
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

        assertQuotes(snippets);
    }

    @ParameterizedTest
    @MethodSource("io.github.flowablepubsub.lab.Recipes#folders")
    void aRecipesPageShowsItsPictures_linksToItsFiles_andQuotesThemCorrectly(String folder) {
        String page = Recipes.read(folder + ".md");

        assertQuotes(Manual.blocksIn(page));
        for (String model : Recipes.models(folder).keySet()) {
            assertThat(page).contains(link(folder, model), link(folder, model.replace(".bpmn", ".svg")));
        }
        for (String file : Recipes.eventsAndChannels(folder).keySet()) {
            assertThat(page).contains(link(folder, file));
        }
        assertThat(Manual.read("docs/recipes.md")).contains(link("recipes", folder + ".md"));
    }

    @Test
    void theModellingPatternsQuoteTheRecipesCorrectly() {
        assertQuotes(Manual.blocks("docs/modelling.md").stream()
                .filter(block -> block.marker().startsWith(PART_OF))
                .toList());
    }

    private static String link(String folder, String file) {
        return "](" + folder + "/" + file + ")";
    }

    private static void assertQuotes(List<Manual.Block> snippets) {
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
