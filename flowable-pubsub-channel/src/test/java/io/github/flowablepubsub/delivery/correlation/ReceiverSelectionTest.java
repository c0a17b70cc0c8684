package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import java.util.List;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.service.impl.persistence.entity.GenericEventSubscriptionEntityImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReceiverSelectionTest {

    private static int count;

    private static EventSubscription candidate(String definition, @Nullable String configuration) {
        GenericEventSubscriptionEntityImpl subscription = new GenericEventSubscriptionEntityImpl();
        subscription.setId(String.valueOf(++count)); // subscriptions without an id would all be equal
        subscription.setProcessDefinitionId(definition);
        subscription.setConfiguration(configuration);
        return subscription;
    }

    private static ReceiverSelection choose(Cardinality cardinality, EventSubscription... matches) {
        return ReceiverSelection.of(List.of(matches), cardinality, EventSubscription::getProcessDefinitionId);
    }

    private final EventSubscription a1 = candidate("a", "key");
    private final EventSubscription a2 = candidate("a", "key");
    private final EventSubscription b = candidate("b", "key");
    private final EventSubscription aWithout = candidate("a", null);

    @Test
    void onePerDefinitionSelectsOneReceiverOfEachDefinition() {
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, a1)).isEqualTo(new ReceiverSelection(List.of(a1), List.of()));
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, a1, b))
                .isEqualTo(new ReceiverSelection(List.of(a1, b), List.of()));
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, a1, a2))
                .isEqualTo(new ReceiverSelection(List.of(), List.of(a1, a2)));
    }

    /**
     * If two receivers of one process definition match, no receiver is selected. Only those two are reported as
     * ambiguous.
     */
    @Test
    void oneAmbiguousDefinitionPreventsDeliveryToAllReceivers() {
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, b, a1, a2))
                .isEqualTo(new ReceiverSelection(List.of(), List.of(a1, a2)));
    }

    @Test
    void cardinalityOneTreatsAnyTwoReceiversAsAmbiguous() {
        assertThat(choose(Cardinality.ONE, a1)).isEqualTo(new ReceiverSelection(List.of(a1), List.of()));
        assertThat(choose(Cardinality.ONE, a1, b)).isEqualTo(new ReceiverSelection(List.of(), List.of(a1, b)));
        assertThat(choose(Cardinality.ONE, b, a1, a2)).isEqualTo(new ReceiverSelection(List.of(), List.of(a1, a2, b)));
    }

    @Test
    void cardinalityAllSelectsEveryReceiver() {
        assertThat(choose(Cardinality.ALL, a1, a2, b, aWithout))
                .isEqualTo(new ReceiverSelection(List.of(a1, a2, b, aWithout), List.of()));
    }

    @Test
    void withinAProcessDefinitionAReceiverWithACorrelationKeyIsPreferredToAReceiverWithout() {
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, aWithout, a1))
                .isEqualTo(new ReceiverSelection(List.of(a1), List.of()));
        assertThat(choose(Cardinality.ONE, aWithout, a1)).isEqualTo(new ReceiverSelection(List.of(a1), List.of()));
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, aWithout, b))
                .isEqualTo(new ReceiverSelection(List.of(aWithout, b), List.of()));
        assertThat(choose(Cardinality.ONE_PER_DEFINITION, aWithout, candidate("a", null))
                        .ambiguous())
                .hasSize(2);
    }
}
