package io.github.flowablepubsub.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChannelCoverageTest {

    private final ChannelCoverage events = new ChannelCoverage("acme"::equals, "paid"::equals, null, Set.of());
    private final ChannelCoverage messages =
            new ChannelCoverage("acme"::equals, event -> false, "order", Set.of("payment"));

    @Test
    void anEventIsServedWithinTheChannelsTenant() {
        assertThat(events.servesWait("acme", "paid", null, () -> "order")).isTrue();
        assertThat(events.servesWait("acme", "shipped", null, () -> "order")).isFalse();
        assertThat(events.servesWait("other", "paid", null, () -> "order")).isFalse();
    }

    @Test
    void aBpmnMessageIsServedOnlyInTheChannelsProcess() {
        assertThat(messages.servesWait("acme", "message", "payment", () -> "order"))
                .isTrue();
        assertThat(messages.servesWait("acme", "message", "payment", () -> "audit"))
                .isFalse();
        assertThat(messages.servesWait("acme", "message", "refund", () -> "order"))
                .isFalse();
        assertThat(events.servesWait("acme", "message", "paid", () -> "order")).isFalse();
    }

    @Test
    void aModelIsServedByItsKeyOrOneOfItsEvents() {
        assertThat(messages.servesModel("acme", "order", List.of())).isTrue();
        assertThat(messages.servesModel("other", "order", List.of())).isFalse();
        assertThat(events.servesModel("acme", null, List.of("shipped", "paid"))).isTrue();
        assertThat(events.servesModel("acme", null, List.of("shipped"))).isFalse();
    }
}
