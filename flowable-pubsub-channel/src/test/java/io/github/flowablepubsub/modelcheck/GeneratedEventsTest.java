package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.json;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.send;
import static io.github.flowablepubsub.modelcheck.Snippets.start;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.util.List;
import org.flowable.eventregistry.api.InboundEventPayloadExtractor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hints for events that Flowable's Modeler generates, which lack fields, correlation parameters and types. */
class GeneratedEventsTest extends SharedShop {

    private static final String ORDER =
            process("order", start("start", "placed", "") + flows("start wait") + waitFor("wait"));
    private static final String PLACED_WITHOUT_KEY = event("placed").replace("true", "false");
    private static final String UNTYPED = event("paid").replace("string", "null");

    @Test
    void aDeduplicationFieldThatNoEventHasIsOnlyAnError() {
        shop.deploy(event("placed"), event("paid"), deduplicating("payload:reference"), ORDER);

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:policy.deduplication.key");
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void aDeduplicationFieldThatOnlyAnUnrelatedEventHasIsAHint() {
        shop.deploy(event("placed"), event("paid"), withReference("billed"), deduplicating("payload:reference"), ORDER);

        assertThat(onlyHint())
                .startsWith(
                        "INEFFECTIVE_OPTION in shop.channel, at policy.deduplication.key: The channel seems to bring"
                                + " only paid, placed, without a field reference.")
                .contains("counts as new", "docs/modelling.md#an-apps-bar-file-replaces-your-events");

        shop.deploy(withReference("paid"));
        assertNothingIsReported();
    }

    @Test
    void theEventOfAnotherChannelDoesNotHideTheMissingField() {
        shop.deploy(
                event("placed"), withReference("paid"), fixed("paid", ""), deduplicating("payload:reference"), ORDER);

        assertThat(onlyHint()).contains("only placed, without a field reference");
    }

    @Test
    void anEventThatTheChannelNamesNeedsNoReceiver() {
        String channel = detecting(", 'policy': {'deduplication': {'key': 'payload:reference'},"
                + " 'events': {'billed': {'cardinality': 'all'}}}");
        shop.deploy(event("placed"), event("paid"), withReference("billed"), channel, ORDER);

        assertNothingIsReported();
    }

    @Test
    void aStartEventWithoutTheCorrelationKeyThatDeduplicatesIsAHint() {
        shop.deploy(PLACED_WITHOUT_KEY, event("paid"), deduplicating("correlationKey"), ORDER);

        assertThat(onlyHint())
                .contains("Event placed starts process order, but has no correlation parameter.", "second instance");

        shop.deploy(event("placed"));
        assertNothingIsReported();
    }

    @ParameterizedTest
    @ValueSource(strings = {"payload:orderId", "attribute:eventId"})
    void otherDeduplicationKeysNeedNoCorrelationParameter(String key) {
        shop.deploy(PLACED_WITHOUT_KEY, event("paid"), deduplicating(key), ORDER);

        assertNothingIsReported();
    }

    @Test
    void theStartEventOfAnotherChannelNeedsNoCorrelationParameter() {
        shop.deploy(PLACED_WITHOUT_KEY, event("paid"), fixed("placed", ""), deduplicating("correlationKey"), ORDER);

        assertNothingIsReported();
    }

    @Test
    void anExtractorBeanMayAddTheKey() {
        Object extractor = Reflection.newProxy(InboundEventPayloadExtractor.class, (proxy, method, args) -> List.of());
        shop.registry().getBeans().put("extractor", extractor);
        String channel = detecting(", 'policy': {'deduplication': {'key': 'correlationKey'}},"
                + " 'payloadExtractorDelegateExpression': '${extractor}'");
        shop.deploy(PLACED_WITHOUT_KEY, event("paid"), channel, ORDER);

        assertNothingIsReported();
    }

    @Test
    void theTypeNullIsAHintOnAReceivedEvent() {
        shop.deploy(UNTYPED, detecting(""), order(waitFor("wait")));

        assertThat(onlyHint())
                .startsWith("INEFFECTIVE_SETTING in shop.event, at paid: Event paid has the type \"null\" for orderId,"
                        + " amount, as Flowable's Modeler generates it");

        shop.deploy(event("paid"));
        assertNothingIsReported();
    }

    @Test
    void theTypeNullIsOneHintOnASentEvent_alsoIfItIsReceivedToo() {
        shop.deploy(UNTYPED, outbound("requests", ""), order(send("paid", "requests", "")));
        String hint = onlyHint();

        shop.deploy(fixed("paid", ""), process("audit", waitFor("wait")));
        assertThat(onlyHint()).isEqualTo(hint);
    }

    @Test
    void theTypeNullIsNotReportedOnAnEventOfNoPubSubChannel() {
        shop.deploy(UNTYPED, event("placed"), fixed("placed", ""), outbound("requests", ""), ORDER);

        assertNothingIsReported();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", 'type': null", ", 'type': 'money'"})
    void aMissingOrCustomTypeIsNotReported(String type) {
        String event = event("paid").replace(json("'amount', 'type': 'string'"), json("'amount'" + type));
        shop.deploy(event, fixed("paid", ""), order(waitFor("wait")));

        assertNothingIsReported();
    }

    private static String deduplicating(String key) {
        return detecting(", 'policy': {'deduplication': {'key': '" + key + "'}}");
    }

    private static String withReference(String key) {
        return event(key).replace("amount", "reference");
    }

    private static String onlyHint() {
        assertThat(shop.findings()).as("errors, which could fail a start-up").isEmpty();
        assertThat(shop.hints()).hasSize(1);
        return shop.hints().get(0).toString();
    }

    private static void assertNothingIsReported() {
        assertThat(shop.findings()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }
}
