package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.inbox.ErrorText;
import java.util.List;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MessageKeysTest {

    private static MessageKeys keys(String tenantId, @Nullable Object auftragId) {
        return keys(tenantId, auftragId, "correlationKey", "");
    }

    private static MessageKeys keys(String tenantId, @Nullable Object auftragId, String order, String orderingKey) {
        List<EventPayloadInstance> payload = List.of(
                new EventPayloadInstanceImpl(EventPayload.correlation("auftragId", "string"), auftragId),
                new EventPayloadInstanceImpl(EventPayload.correlation("tranche", "integer"), 3));
        List<EventPayloadInstance> used = order.equals("correlationKey") ? payload.subList(0, 1) : payload;
        return MessageKeys.of(
                new ReadResult.Events(List.of(new EventInstanceImpl("e", used, tenantId)), null, null, null),
                "17",
                KeySource.parse(order),
                orderingKey);
    }

    @Test
    void oneOfSeveralCorrelationParametersCanBeTheOrderKey() {
        String order = "parameter:auftragId";
        assertThat(keys("", "7", order, "k").orderKey()).isEqualTo("7");
        assertThat(keys("", "7", order, "k").correlationKey()).isEqualTo("auftragId=7,tranche=3");
        assertThat(keys("a", "7", order, "k").orderKey()).isEqualTo("a/7");
        assertThat(keys("", null, order, "k").orderKey()).as("no value").isEqualTo("#17");
        assertThat(keys("", "7", "parameter:other", "k").orderKey()).isEqualTo("#17");
    }

    @Test
    void aChannelCanUseThePubSubOrderingKeyAsTheInboxOrderKey() {
        String order = "orderingKey";
        assertThat(keys("", "7", order, "k").orderKey()).isEqualTo("k");
        assertThat(keys("a", "7", order, "k").orderKey()).as("of all tenants").isEqualTo("k");
        assertThat(keys("", "7", order, "").orderKey()).as("without one").isEqualTo("#17");
        ReadResult unreadable = new ReadResult.Unreadable(ErrorText.of("not JSON"));
        assertThat(MessageKeys.of(unreadable, "17", KeySource.parse(order), "k").orderKey())
                .isEqualTo("k");
        assertThat(MessageKeys.of(unreadable, "17", KeySource.parse(order), "").orderKey())
                .isEqualTo("#17");
        assertThat(MessageKeys.of(unreadable, "17", KeySource.parse("correlationKey"), "k")
                        .orderKey())
                .isEqualTo("#17");
    }

    @Test
    void withoutOrderingEachMessageHasItsOwnOrderKey() {
        assertThat(keys("", "7", "none", "k").orderKey()).isEqualTo("#17");
    }

    @Test
    void theSameCorrelationKeyInTwoTenantsGivesDifferentOrderKeys() {
        assertThat(keys("a", "7").correlationKey()).isEqualTo("7");
        assertThat(keys("a", "7").orderKey()).isNotEqualTo(keys("b", "7").orderKey());
        assertThat(keys("", "7").orderKey()).isEqualTo("7");
    }

    @Test
    void aMessageWithoutAValueToOrderByHasItsOwnOrderKey() {
        for (Object none : new Object[] {"", " "}) {
            assertThat(keys("", none).orderKey()).isEqualTo("#17");
            assertThat(keys("", none).correlationKey()).isNull();
        }
        assertThat(keys("", null).orderKey()).isEqualTo("#17");
    }
}
