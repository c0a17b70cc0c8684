package io.github.flowablepubsub.sample.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
@Tag("slow")
class ComparisonTest {

    @Test
    void comparingIntegrationApproachesUnderFaultsYieldsTheTableInTheDocs() throws Exception {
        assertThat(Files.readString(Path.of("../docs/comparison.md"))).contains(Comparison.run());
    }
}
