package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the cause that {@code NO_RECEIVER} names, and its severity in an application with an event consumer. */
class NoReceiverTest extends SharedShop {

    private static final String LINK = "docs/look-up.md";
    private static final String MESSAGE = "<messageEventDefinition messageRef='paymentMessage'/>";
    private static final String SIGNAL = "<signalEventDefinition signalRef='recallSignal'/>";
    private static final String PAYMENT = "<intermediateCatchEvent id='pay'>" + MESSAGE + "</intermediateCatchEvent>";
    private static final String OTHERS = "<receiveTask id='sign' name='Await signature'/>"
            + "<intermediateCatchEvent id='recall'>" + SIGNAL + "</intermediateCatchEvent>";

    private static void deploy(String messageName, String process) {
        String correlation =
                ", 'correlation': {'messageName': '%s', 'processDefinitionKey': 'order', 'variable': 'id'}";
        shop.deploy(
                event("paid"),
                fixed("paid", correlation.formatted(messageName)),
                process.replace("<process ", "<signal id='recallSignal' name='Recalled'/><process "));
    }

    private static String fix(String messageName, String process) {
        deploy(messageName, process);
        ModelFinding finding = Iterables.getOnlyElement(shop.findings());
        assertThat(finding.code()).isEqualTo(Code.NO_RECEIVER);
        return finding.fix();
    }

    @ParameterizedTest
    @CsvSource({
        "sign, receive task sign",
        "Await signature, receive task sign",
        "Recalled, signal Recalled",
        "recallSignal, signal Recalled",
        "start, plain start event start",
        "order, plain start event start"
    })
    void theElementWithTheMessagesNameIsTheCause(String messageName, String cause) {
        assertThat(fix(messageName, order(PAYMENT + OTHERS)))
                .contains("may be meant for " + cause + ", which", "receiverDelegateExpression", LINK)
                .doesNotContain("not its id");
    }

    @Test
    void inAProcessWithoutMessageEventsEachSuchElementMayBeTheCause() {
        assertThat(fix("Signed", order(OTHERS + waitFor("wait"))))
                .contains("may be meant for receive task sign or signal Recalled or plain start event start,", LINK)
                .doesNotContain("not its id");
    }

    @Test
    void besideMessageEventsBothCausesAreNamed() {
        assertThat(fix("paymentMessage", order(PAYMENT + OTHERS))).contains("not its id", "receive task sign", LINK);
    }

    @Test
    void aMisspeltMessageIsNotBlamedOnAnotherElement() {
        assertThat(fix("Paymnet", order(PAYMENT + OTHERS)))
                .contains("Did you mean Payment?")
                .doesNotContain(LINK);
    }

    @Test
    void aThrownSignalAndAMessageStartAreNoCause() {
        String elements = "<startEvent id='start'>" + MESSAGE + "</startEvent><intermediateThrowEvent id='recall'>"
                + SIGNAL + "</intermediateThrowEvent>";

        assertThat(fix("Recalled", process("order", elements))).doesNotContain(LINK);
    }

    @Test
    void anEventConsumerTurnsAMisspeltMessageIntoAHint() {
        deploy("Paymnet", order(PAYMENT));

        withConsumer(() -> {
            assertThat(shop.findings()).isEmpty();
            assertThat(shop.hints())
                    .singleElement()
                    .asString()
                    .contains("NO_RECEIVER", "Unless an event consumer", "Did you mean Payment?");
        });
    }

    @Test
    void anEventConsumerTurnsAnEventWithoutReceiverIntoAHint() {
        shop.deploy(event("paid"), fixed("paid", ""), order(""));

        withConsumer(() -> {
            assertThat(shop.findings()).isEmpty();
            assertThat(shop.hints()).singleElement().asString().contains("NO_RECEIVER", "Unless an event consumer");
        });
    }

    @Test
    void anEventConsumerCausesNoHintWhileAnOlderVersionReceivesTheMessage() {
        deploy("Payment", order(PAYMENT + Snippets.flows("start pay")));
        shop.node.engine.getRuntimeService().startProcessInstanceByKey("order");
        shop.deploy(order(""));

        withConsumer(() -> assertThat(shop.hints()).isEmpty());
    }

    private static void withConsumer(Runnable test) {
        EventRegistryEventConsumer consumer = new EventRegistryEventConsumer() {
            @Override
            public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
                return new EventRegistryProcessingInfo();
            }

            @Override
            public String getConsumerKey() {
                return Shop.OWN_CONSUMER;
            }
        };
        shop.registry().getEventRegistry().registerEventRegistryEventConsumer(consumer);
        try {
            test.run();
        } finally {
            shop.registry().getEventRegistry().removeFlowableEventRegistryEventConsumer(consumer);
        }
    }
}
