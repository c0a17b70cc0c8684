package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.in;
import static io.github.flowablepubsub.modelcheck.Snippets.json;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.send;
import static org.assertj.core.api.Assertions.assertThat;

import org.flowable.eventregistry.api.OutboundEventSerializer;
import org.junit.jupiter.api.Test;

/** Tests the hint about an in parameter for a field with {@code isFullPayload}. */
class FullPayloadRuleTest extends SharedShop {

    private static final String EVENT = json("{'key': 'shipped', 'payload': [{'name': 'id', 'type': 'string'},"
            + " {'name': 'body', 'type': 'json', 'isFullPayload': true}]}");

    @Test
    void anInParameterForTheFullPayloadIsAHint() {
        shop.deploy(EVENT, outbound("requests", ""), sending("body"));
        assertThat(shop.findings()).isEmpty();
        assertThat(shop.hints())
                .singleElement()
                .asString()
                .startsWith("INEFFECTIVE_SETTING in order.bpmn, at send: An in parameter fills field body, which has"
                        + " isFullPayload. Flowable leaves such a field out of the message's body.");
    }

    @Test
    void anotherFieldOfTheEventIsNotReported() {
        assertThat(shop.deploy(EVENT, outbound("requests", ""), sending("id")).hints())
                .isEmpty();
    }

    @Test
    void aChannelWithItsOwnSerializerIsNotReported() {
        OutboundEventSerializer own = event -> "{}";
        shop.registry().getExpressionManager().getBeans().put("own", own);
        String channel =
                outbound("requests", ", 'serializerType': 'expression', 'serializerDelegateExpression': '${own}'");
        assertThat(shop.deploy(EVENT, channel, sending("body")).hints()).isEmpty();
    }

    private static String sending(String field) {
        return order(send("shipped", "requests", in("${value}", field)));
    }
}
