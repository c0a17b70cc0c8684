package io.github.flowablepubsub.starter.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import org.flowable.engine.history.HistoricProcessInstance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the recipe {@code docs/recipes/business-key.md}. */
@Tag("slow")
class BusinessKeyInterleavingsTest extends AllRecipes {

    @Test
    void aRepeatedMessageStartsNoSecondInstance() {
        inbox.interleavings()
                .message("placed-orders", "{\"orderId\": \"4711\", \"amount\": 100}")
                .message("placed-orders", "{\"orderId\": \"4711\", \"amount\": 100}")
                .userTask("fulfil")
                .check(run -> assertThat(
                                history.createHistoricProcessInstanceQuery().list())
                        .extracting(HistoricProcessInstance::getBusinessKey)
                        .containsExactly("4711"));
    }
}
