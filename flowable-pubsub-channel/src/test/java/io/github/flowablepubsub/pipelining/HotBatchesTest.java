package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HotBatchesTest {

    private final HotBatches hot = new HotBatches();

    private boolean admitsAfter(int uses, String text) {
        IntStream.range(1, uses).forEach(use -> hot.admit(text));
        return hot.admit(text);
    }

    @Test
    void rarePathsTakeNoPlaceFromAFrequentOne() {
        assertThat(IntStream.range(0, 1000).filter(path -> admitsAfter(2, "rare " + path)))
                .isEmpty();
        assertThat(admitsAfter(5, "frequent")).isTrue();
    }

    @Test
    void manyFrequentPathsLeaveMostOfTheDriversCacheToTheApp() {
        assertThat(IntStream.range(0, 1000).filter(path -> admitsAfter(10, "path " + path)))
                .hasSize(HotBatches.MAX);
        assertThat(hot.admit("path 0")).isTrue();
    }
}
