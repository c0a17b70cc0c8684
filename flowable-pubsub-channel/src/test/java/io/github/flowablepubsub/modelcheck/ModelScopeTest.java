package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.json;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.send;
import static io.github.flowablepubsub.modelcheck.Snippets.start;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.InboundEventChannelAdapter;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests which models the model check compares with which channels, if an application also has non-Pub/Sub channels,
 * custom beans or tenants.
 */
class ModelScopeTest {

    private static final String PAID = event("paid");
    private static final String UNCORRELATED = order(waitFor("wait", "paid", ""));
    private static final String WITHOUT_PARAMETERS = json("{'key': 'paid'}");
    private static final String BY_TENANT = ", 'channelEventTenantIdDetection': {'jsonPointerExpression': '/tenant'}";

    private static Shop shop;

    @BeforeAll
    static void startEngine() {
        shop = new Shop();
        InboundEventTransformer transformer = event -> List.of();
        OutboundEventChannelAdapter<String> outbound = (body, headers) -> {};
        InboundEventChannelAdapter inbound = new InboundEventChannelAdapter() {
            @Override
            public void setInboundChannelModel(InboundChannelModel channel) {}

            @Override
            public void setEventRegistry(EventRegistry registry) {}
        };
        shop.registry().getBeans().putAll(Map.of("transformer", transformer, "inbound", inbound, "outbound", outbound));
    }

    @AfterEach
    void undeploy() {
        shop.registry().setFallbackToDefaultTenant(false);
        shop.undeployAll();
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static String otherInbound(String detection) {
        return json(
                "{'key': 'queue', 'channelType': 'inbound', 'type': 'expression', 'adapterDelegateExpression': '${inbound}',"
                        + " 'deserializerType': 'json', 'channelEventKeyDetection': {" + detection + "}}");
    }

    @Test
    void anEventOfANonPubSubChannelIsNotChecked() {
        shop.deploy(detecting(""), otherInbound("'fixedValue': 'paid'"), PAID, UNCORRELATED);

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void anEventThatMayAlsoArriveOnANonPubSubChannelIsCheckedOnlyIfThePubSubChannelNamesIt() {
        shop.deploy(detecting(""), otherInbound("'jsonField': 'type'"), PAID, UNCORRELATED);
        assertThat(shop.found()).isEmpty();

        shop.deploy(detecting(", 'policy': {'events': {'paid': {'expectWithin': 'PT1H'}}}"));
        assertThat(shop.found()).containsExactly("MISSING_CORRELATION:wait");
    }

    @Test
    void withANonPubSubChannelDeployed_anUndefinedEventIsReportedOnlyIfItLooksMisspelled() {
        shop.deploy(fixed("paid", ""), otherInbound("'fixedValue': 'shipped'"), PAID, event("shipped"));
        shop.deploy(order(waitFor("wait") + waitFor("ours", "payed", "") + waitFor("theirs", "shiped", "")));

        assertThat(shop.found()).containsExactly("UNKNOWN_EVENT:ours");
    }

    @Test
    void aSendTaskThatUsesANonPubSubChannelIsNotChecked() {
        String queue = json(
                "{'key': 'queue', 'channelType': 'outbound', 'type': 'expression', 'adapterDelegateExpression': '${outbound}', 'serializerType': 'json'}");
        shop.deploy(outbound("requests", ""), queue, order(send("undefined", "queue,elsewhere", "")));

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void anEventThatAProcessSendsOverFlowablesSystemChannelIsNotChecked() {
        shop.deploy(
                detecting(""),
                PAID,
                UNCORRELATED,
                process("sender", "<startEvent id='start'/>" + send("paid", "", "<flowable:systemChannel/>")));

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void eventsThatATransformerProducesAreNotChecked() {
        shop.deploy(fixed(
                "batch",
                ", 'eventTransformerDelegateExpression': '${transformer}', 'policy': {'order': 'parameter:added'}"));
        shop.deploy(event("batch"), order(waitFor("wait", "item", BY_ORDER + out("added", "added"))));

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void aMissingReceiverIsNoErrorIfTheApplicationRegistersItsOwnEventConsumer() {
        EventRegistryEventConsumer consumer = new EventRegistryEventConsumer() {
            @Override
            public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
                return new EventRegistryProcessingInfo();
            }

            @Override
            public String getConsumerKey() {
                return "own";
            }
        };
        shop.deploy(fixed("paid", ""), PAID, order(""));
        shop.registry().getEventRegistry().registerEventRegistryEventConsumer(consumer);
        try {
            assertThat(shop.found()).isEmpty();
        } finally {
            shop.registry().getEventRegistry().removeFlowableEventRegistryEventConsumer(consumer);
        }
        assertThat(shop.found()).containsExactly("NO_RECEIVER:in-paid");
    }

    private static String ofTenant(String tenant) {
        return fixed("paid", ", 'channelEventTenantIdDetection': {'fixedValue': '" + tenant + "'}");
    }

    @Test
    void eachTenantsProcessIsCheckedAgainstThatTenantsEventDefinition() {
        shop.deploy(fixed("paid", BY_TENANT))
                .deployFor("a", PAID, UNCORRELATED)
                .deployFor("b", WITHOUT_PARAMETERS, UNCORRELATED);

        assertThat(shop.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.tenantId()).isEqualTo("a");
            assertThat(finding.toString()).contains("MISSING_CORRELATION", "of tenant a");
        });
    }

    @Test
    void aProcessOutsideTheChannelsTenantIsNeitherCheckedNorCountedAsAReceiver() {
        shop.deployFor("a", ofTenant("a"), PAID).deployFor("b", PAID, UNCORRELATED);

        assertThat(shop.found()).containsExactly("NO_RECEIVER:in-paid");
    }

    @Test
    void aTenantsChannelIsCheckedAgainstItsOwnEventOrTheSharedOne_butNotAnotherTenants() {
        shop.deployFor("a", fixed("paid", ""), order(waitFor("wait"))).deployFor("b", PAID, UNCORRELATED);
        assertThat(shop.found()).contains("UNKNOWN_EVENT:in-paid");

        shop.deploy(PAID);
        assertThat(shop.found()).isEmpty();
    }

    @Test
    void anEventOfTheDefaultTenantIsReportedAsUnknownToOtherTenantsUnlessFallbackIsEnabled() {
        shop.deploy(ofTenant("a"), PAID, order(waitFor("wait")));
        assertThat(shop.found()).containsExactly("UNKNOWN_EVENT:in-paid");

        shop.registry().setFallbackToDefaultTenant(true);
        assertThat(shop.found()).isEmpty();
    }

    @Test
    void theProcessesOfAllTenantsAreCheckedIfChannelAndEventHaveNoTenant() {
        shop.deploy(fixed("paid", ""), PAID)
                .deployFor("a", order(waitFor("wait")))
                .deployFor("b", UNCORRELATED);

        assertThat(shop.findings()).extracting(ModelFinding::tenantId).containsExactly("b");
    }

    @Test
    void aStartEventIsNotReportedAsCompetingForTheMessagesOfAnotherTenantsProcess() {
        shop.deploy(fixed("paid", BY_TENANT));
        shop.deployFor("a", PAID, order(waitFor("wait")))
                .deployFor("b", PAID, process("audit", start("begin", "paid", "")));

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void aSharedProcessThatSendsToPerTenantChannelsGetsOnlyAHint_andNoneWithTenantFallback() {
        shop.deploy(order(send("paid", "requests", "")), outbound("audit", ""))
                .deployFor("a", outbound("requests", ""), PAID)
                .deployFor("b", outbound("requests", ""), PAID);
        assertThat(shop.found()).isEmpty();
        assertThat(shop.hints()).singleElement().asString().contains("UNKNOWN_CHANNEL", "only for tenants");

        shop.registry().setFallbackToDefaultTenant(true);
        assertThat(shop.found()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void aSendTaskThatUsesAnotherTenantsChannelIsReportedAsUnknownChannel() {
        shop.deployFor("a", outbound("requests", ""), PAID)
                .deployFor("b", outbound("audit", ""), PAID, order(send("paid", "requests", "")));

        assertThat(shop.found()).containsExactly("UNKNOWN_CHANNEL:send");
    }
}
