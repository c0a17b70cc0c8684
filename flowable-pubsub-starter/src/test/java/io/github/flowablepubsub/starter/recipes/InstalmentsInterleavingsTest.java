package io.github.flowablepubsub.starter.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the recipe {@code docs/recipes/instalments.md}. */
@Tag("slow")
class InstalmentsInterleavingsTest extends AllRecipes {

    @Test
    void eachPaymentIsBookedOnce_evenIfItIsPublishedTwice() {
        inbox.interleavings()
                .beforeEach(billing::clear)
                .action(
                        "start the order",
                        () -> runtime.startProcessInstanceByKey("instalments", Map.of("orderId", "4711", "due", 100)))
                .message(
                        "payments",
                        "{\"orderId\": \"4711\", \"reference\": \"P-1\", \"amount\": 30}",
                        Map.of("eventType", "paymentReceived"))
                .message(
                        "payments",
                        "{\"orderId\": \"4711\", \"reference\": \"P-1\", \"amount\": 30}",
                        Map.of("eventType", "paymentReceived"))
                .message(
                        "payments",
                        "{\"orderId\": \"4711\", \"reference\": \"P-2\", \"amount\": 70}",
                        Map.of("eventType", "paymentReceived"))
                .check(run -> assertThat(billing.calls()).containsExactlyInAnyOrder("book P-1 30", "book P-2 70"));
    }
}
