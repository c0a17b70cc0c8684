package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.Subscription;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.service.impl.persistence.entity.GenericEventSubscriptionEntityImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AmbiguousReceiversTest {

    private static EventSubscription candidate(@Nullable String instance) {
        GenericEventSubscriptionEntityImpl subscription = new GenericEventSubscriptionEntityImpl();
        subscription.setProcessInstanceId(instance);
        return subscription;
    }

    private static Subscription details(EventSubscription one, String businessKey) {
        String instance = one.getProcessInstanceId();
        return new Subscription(
                "id",
                "event",
                "configuration",
                "order",
                "",
                instance,
                instance == null ? null : "e-" + instance,
                "wait",
                instance == null ? null : businessKey,
                Instant.EPOCH,
                null,
                false);
    }

    @Test
    void theErrorNamesEachCandidateReceiver() {
        List<EventSubscription> candidates = List.of(candidate("i1"), candidate("i2"), candidate(null));
        assertThat(new ReceiverSelection(List.of(), candidates).describe(one -> details(one, "A-1")))
                .isEqualTo("3 receivers match, more than the channel allows: instance i1 business key A-1 of order"
                        + " execution e-i1 activity wait since 1970-01-01T00:00:00Z; instance i2 business key A-1 of"
                        + " order execution e-i2 activity wait since 1970-01-01T00:00:00Z; start of order activity"
                        + " wait since 1970-01-01T00:00:00Z");
    }

    @Test
    void theErrorListsALimitedNumberOfCandidateReceivers() {
        List<EventSubscription> many =
                IntStream.range(0, 1000).mapToObj(i -> candidate("i" + i)).toList();
        List<String> asked = new ArrayList<>();
        String text = new ReceiverSelection(List.of(), many).describe(one -> {
            asked.add(one.getProcessInstanceId());
            return details(one, "k".repeat(255));
        });
        assertThat(text)
                .startsWith("1000 receivers match, more than the channel allows, here the first 10: ")
                .contains("instance i9 ")
                .doesNotContain("instance i10 ", "k".repeat(61));
        assertThat(asked).hasSize(10);
    }
}
