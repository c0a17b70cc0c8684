package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Delivers generated models with and without pipelining. Flowable's rows, the message's outcome and error, and the calls
 * and exceptions that the app sees must be equal. {@code -Dpipelining.seed} and {@code -Dpipelining.models} choose others.
 */
@Tag("extended")
class PipeliningDifferentialTest {

    @Test
    void bothWriteTheSameRowsAlsoAfterLostRacesAndRefusedWrites() {
        long first = Long.getLong("pipelining.seed", 0);
        List<String> all = new ArrayList<>();
        try (ComparedApp pipelined = new ComparedApp(true);
                ComparedApp plain = new ComparedApp(false)) {
            for (int i = 0; i < Integer.getInteger("pipelining.models", 28); i++) {
                GeneratedDelivery delivery = GeneratedDelivery.of(first + i);
                int firstId = (i + 1) * 10_000;

                List<String> expected = plain.deliver(delivery, firstId);

                assertThat(pipelined.deliver(delivery, firstId))
                        .as("%s", delivery)
                        .containsExactlyElementsOf(expected);
                all.addAll(expected);
            }
            assertThat(pipelined.batches).hasPositiveValue();
            assertThat(plain.batches).hasValue(0);
        }
        assertThat(String.join("\n", all))
                .as("what the generated deliveries have covered")
                .contains(
                        "DONE null",
                        "PARKED PROCESS_FAILED",
                        "was updated by another transaction concurrently",
                        "value too long",
                        "act_ru_job",
                        "act_hi_varinst",
                        ",new,");
    }
}
