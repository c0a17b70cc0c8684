package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the model check of the channel option {@code awaitedAt}. */
class AwaitedAtRulesTest extends SharedShop {

    private static final String PAID = event("paid");
    private static final String ORDER = order("<receiveTask id='awaitPayment'/>");
    private static final String CANCELLATION = "<subProcess id='sub' triggeredByEvent='true'><startEvent id='cancel'>"
            + "<messageEventDefinition messageRef='paymentMessage'/></startEvent></subProcess>";

    private static String channel(String awaitedAt) {
        return detecting(", 'receiverDelegateExpression': '${lookup}', 'awaitedAt': " + awaitedAt);
    }

    @Test
    void oneKnownIdOfAnEntryIsEnough() {
        shop.deploy(PAID, channel("{'paid': ['oldId', 'awaitPayment']}"), ORDER);

        assertThat(shop.found()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void aRenamedReceiveTaskIsReported() {
        shop.deploy(PAID, channel("{'paid': 'awaitPayment'}"), ORDER);
        shop.deploy(order("<receiveTask id='awaitPayments'/>"));

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:awaitedAt.paid");
        assertThat(shop.findings().get(0).toString())
                .contains("No deployed process has an activity awaitPayment.", "Did you mean awaitPayments?");
    }

    @Test
    void aWaitForARegistryEventIsNotSuggested() {
        shop.deploy(
                PAID,
                channel("{'paid': 'awaitPayments'}"),
                order("<receiveTask id='awaitPayment'>" + receives("paid", BY_ORDER) + "</receiveTask>"));

        assertThat(shop.findings().toString())
                .contains("No deployed process has an activity awaitPayments.")
                .doesNotContain("Did you mean");
    }

    @Test
    void aRenameInOneOfTwoProcessesIsAHint() {
        shop.deploy(
                PAID,
                channel("{'paid': 'awaitPayment'}"),
                ORDER,
                process("returns", "<startEvent id='start'/><receiveTask id='awaitMoney'/>"));

        assertThat(shop.found()).isEmpty();
        assertThat(shop.hints()).extracting(ModelFinding::element).containsExactly("awaitMoney");
    }

    @Test
    void aReceiveTaskWithAnEventNeedsNoEntry() {
        shop.deploy(
                PAID,
                channel("{'paid': 'approve'}"),
                order("<userTask id='approve'/><receiveTask id='wait'>" + receives("paid", BY_ORDER)
                        + "</receiveTask>"));

        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void anEventWithoutADefinitionIsReported() {
        shop.deploy(PAID, channel("{'payd': 'awaitPayment'}"), ORDER);

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:awaitedAt.payd");
    }

    @Test
    void theStartOfAnEventSubProcessIsReported() {
        shop.deploy(
                PAID,
                channel("{'paid': ['awaitPayment', 'cancel']}"),
                order("<receiveTask id='awaitPayment'/>" + CANCELLATION));

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:awaitedAt.paid");
        assertThat(shop.findings().get(0).problem()).contains("cancel is the start event");
    }

    @Test
    void aStartsIdIsAcceptedIfAnotherProcessWaitsThere() {
        shop.deploy(
                PAID,
                channel("{'paid': 'cancel'}"),
                order(CANCELLATION),
                process("returns", "<startEvent id='start'/><receiveTask id='cancel'/>"));

        assertThat(shop.found()).isEmpty();
    }
}
