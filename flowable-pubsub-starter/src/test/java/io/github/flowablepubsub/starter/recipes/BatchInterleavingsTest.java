package io.github.flowablepubsub.starter.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the recipe {@code docs/recipes/batch.md}. */
@Tag("slow")
class BatchInterleavingsTest extends AllRecipes {

    @Test
    void eachOrderIsBookedOnce_evenIfTwoBatchesListIt() {
        inbox.interleavings()
                .beforeEach(billing::clear)
                .message(
                        "batches",
                        "{\"orders\": [{\"orderId\": \"A-1\", \"amount\": 5}, {\"orderId\": \"A-2\", \"amount\": 7}]}")
                .message(
                        "batches",
                        "{\"orders\": [{\"orderId\": \"A-2\", \"amount\": 7}, {\"orderId\": \"A-1\", \"amount\": 5}]}")
                .check(run -> assertThat(billing.calls()).containsExactlyInAnyOrder("book A-1 5", "book A-2 7"));
    }
}
