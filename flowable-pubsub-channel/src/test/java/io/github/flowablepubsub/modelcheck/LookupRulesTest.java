package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.send;
import static io.github.flowablepubsub.modelcheck.Snippets.start;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.modelcheck.deployments.ExampleMessage;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessages;
import io.github.flowablepubsub.server.ModelAssertions;
import java.util.List;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.junit.jupiter.api.Test;

/** Tests the model check and the example messages for a channel with {@code receiverDelegateExpression}. */
class LookupRulesTest extends SharedShop {

    private static final String LOOKUP = ", 'receiverDelegateExpression': '${lookup}'";
    private static final String PAID = event("paid");

    @Test
    void theChannelNeedsNoReceiverInAModel() {
        shop.deploy(PAID, fixed("paid", LOOKUP), order("<receiveTask id='wait'/>"));

        ModelAssertions.assertNoFindings(shop.node.engine);
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void elementsThatNameItsEventAreNotItsReceivers() {
        shop.deploy(
                PAID,
                fixed("paid", LOOKUP),
                order(waitFor("left", "paid", out("undeclared", "x"))
                        + waitFor("right", "paid", "")
                        + flows("start left", "start right")),
                process("audit", start("start", "paid", "")));

        assertThat(shop.found()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void anElementWithAnUndefinedEventDoesNotWaitForever_becauseTheLookupMayTriggerIt() {
        shop.deploy(PAID, detecting(LOOKUP), order(waitFor("wait", "signature", BY_ORDER)));

        assertThat(shop.found()).isEmpty();
    }

    @Test
    void itsEventStillNeedsADefinition() {
        shop.deploy(PAID, fixed("payd", LOOKUP));

        assertThat(shop.found()).containsExactly("UNKNOWN_EVENT:in-payd");
    }

    @Test
    void itsOptionsAreStillChecked() {
        shop.deploy(PAID, fixed("paid", LOOKUP + ", 'mapping': {'fields': {'amuont': '/total'}}"));

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:mapping.fields.amuont");
    }

    @Test
    void itHidesNoFindingOfOtherChannels() {
        InboundEventTransformer transformer = event -> List.of();
        shop.registry().getBeans().put("t", transformer);
        shop.deploy(
                PAID,
                event("shipped"),
                inbound("own", LOOKUP + ", 'eventKeyAttribute': 'type', 'eventTransformerDelegateExpression': '${t}'"),
                detecting(""),
                fixed("shipped", ""),
                order(waitFor("wait", "paid", "") + waitFor("typo", "shiped", BY_ORDER)));

        assertThat(shop.found())
                .containsExactlyInAnyOrder("MISSING_CORRELATION:wait", "UNKNOWN_EVENT:typo", "NO_RECEIVER:in-shipped");
    }

    @Test
    void itsExampleMessagesAreOfTheEventsThatItNames_orThatNothingElseUses() {
        shop.deploy(
                PAID,
                event("signed"),
                event("cancelled"),
                event("requested"),
                event("shipped"),
                fixed("shipped", ""),
                detecting(LOOKUP + ", 'policy': {'events': {'cancelled': {'buffer': {'timeToLive': 'PT1H'}}}}"),
                order(waitFor("wait") + waitFor("other", "cancelled", BY_ORDER) + send("requested", "requests", "")));

        assertThat(new ExampleMessages(shop.node.engine).of("in-sub"))
                .extracting(ExampleMessage::eventKey)
                .containsExactly("cancelled", "signed");
    }
}
