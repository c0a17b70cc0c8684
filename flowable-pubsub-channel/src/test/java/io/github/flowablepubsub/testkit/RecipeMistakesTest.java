package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the interleavings find each known mistake with their default seed, and for its own reason. */
@Tag("extended")
@Tag("slow")
class RecipeMistakesTest {

    static Stream<RecipeVariant> mistakes() {
        return Arrays.stream(RecipeVariant.values())
                .filter(variant -> !variant.reason().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void theMistakeIsFound(RecipeVariant mistake) {
        assertFound(TestDatabase.H2, mistake);
    }

    static void assertFound(TestDatabase kind, RecipeVariant mistake) {
        try (VariantLab lab = new VariantLab(kind, mistake)) {
            Interleavings test = VariantLab.withoutShortening(lab.interleavings());

            assertThatThrownBy(() -> test.check(lab::checkBilling))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll(mistake.reason().toArray(String[]::new));
        }
    }
}
