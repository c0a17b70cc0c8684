package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.boundary;
import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.correlation;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which waits of different models get the error {@code WAIT_TAKES_MESSAGES}. */
class SharedWaitsTest extends SharedShop {

    private static final String PAYMENTS = fixed("paid", "");
    private static final String PAID = Snippets.receives("paid", BY_ORDER);
    private static final String ORDER = order(waitFor("wait"));
    private static final String SHIPPING = model("shipping", waitFor("payment"));
    private static final String REQUEST = Snippets.send("paid", "requests", BY_ORDER.replace(":event", ":triggerEvent"))
            .replace("id='send'", "id='send' flowable:triggerable='true'");

    @Test
    void twoProcessesThatWaitForOneEventGetOneError() {
        assertThat(errors(PAYMENTS, ORDER, model("shipping", waitFor("payment") + waitFor("secondPayment"))))
                .singleElement()
                .asString()
                .isEqualTo("WAIT_TAKES_MESSAGES in shipping.bpmn, at paid: Its element payment waits for event paid, as"
                        + " wait in process order does. If only one of them waits when a message comes, the other never"
                        + " gets that message. If both need each message, give one of them its own subscription,"
                        + " channel and event key. If each message is for only one of them, set policy.cardinality to"
                        + " one. If both always wait before it comes, ignore this finding.");
    }

    @Test
    void eachFurtherProcessBringsAFurtherError() {
        assertThat(errors(PAYMENTS, ORDER, SHIPPING, model("audit", waitFor("wait"))))
                .extracting(ModelFinding::ignoreEntry)
                .containsExactlyInAnyOrder("WAIT_TAKES_MESSAGES:order/paid", "WAIT_TAKES_MESSAGES:shipping/paid");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'cardinality': 'one'}",
                "{'events': {'paid': {'cardinality': 'one'}}}",
                "{'cardinality': 'all'}",
                "{'buffer': {'timeToLive': 'PT0S'}}"
            })
    void aPolicyThatSaysWhatIsMeantClearsTheError(String policy) {
        assertThat(errors(fixed("paid", ", 'policy': " + policy), ORDER, SHIPPING))
                .isEmpty();
    }

    @Test
    void aChannelThatOnlyMayBringTheEventDoesNotOverruleAnotherChannelsPolicy() {
        assertThat(errors(detecting(""), ORDER, SHIPPING)).hasSize(1);
        assertThat(errors(inbound("payments", ", 'eventKeyAttribute': 'type', 'policy': {'cardinality': 'one'}")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "${orderId}, ${id}, 1",
        "A-${orderId}, ${id}, 1",
        "A-1, A-${id}, 1",
        "A-1, A-1, 1",
        "A-1, A-12, 0",
        "A-${orderId}, B-${orderId}, 0"
    })
    void waitsCompeteOnlyIfTheirKeysCanBeEqual(String one, String other, int expected) {
        assertThat(errors(
                        PAYMENTS,
                        order(waitFor("wait", "paid", correlation("orderId", one))),
                        model("shipping", waitFor("wait", "paid", correlation("orderId", other)))))
                .hasSize(expected);
    }

    @Test
    void twoRequestsAwaitTheirOwnReplies_butAPlainWaitCanMissOne() {
        assertThat(errors(PAYMENTS, order(REQUEST), model("shipping", REQUEST))).isEmpty();
        assertThat(errors(SHIPPING)).hasSize(1);
    }

    @Test
    void theProcessesOfDifferentTenantsDoNotCompete() {
        shop.deployFor("a", ORDER).deployFor("b", SHIPPING);

        assertThat(errors(fixed("paid", ", 'channelEventTenantIdDetection': {'jsonPointerExpression': '/tenant'}")))
                .isEmpty();
    }

    @Test
    void aRenamedProcessDoesNotCompeteWithItsOldId() {
        shop.deploy(ORDER).deployProcessFile("", "order.bpmn", SHIPPING);

        assertThat(errors(PAYMENTS)).isEmpty();
    }

    @Test
    void oneReceiverInTotalIsNotAdvisedIfTheMessageAlsoStartsAProcess() {
        assertThat(errors(PAYMENTS, ORDER, SHIPPING, process("audit", Snippets.start("start", "paid", ""))))
                .singleElement()
                .asString()
                .contains("ignore this finding")
                .doesNotContain("cardinality");
    }

    @ParameterizedTest
    @CsvSource({"call, true, 0", "call, false, 1", "pack, true, 1"})
    void aCallerDoesNotCompeteWithAProcessThatItsEventEnds(String activity, boolean interrupts, int expected) {
        String caller = order(call("shipping") + "<userTask id='pack'/>"
                + boundary(activity, PAID).replace("attachedTo", "cancelActivity='" + interrupts + "' attachedTo"));

        assertThat(errors(PAYMENTS, caller, SHIPPING)).hasSize(expected);
    }

    @Test
    void anEventSubProcessAlsoEndsWhatIsCalledIndirectly_butNoOtherProcess() {
        String caller = order(call("dispatch") + "<subProcess id='stop' triggeredByEvent='true'>"
                + "<startEvent id='cancel' isInterrupting='true'>" + PAID + "</startEvent></subProcess>");
        String dispatch = model("dispatch", call("billing") + call("dispatch").replace("'call'", "'again'"));

        assertThat(errors(PAYMENTS, caller, dispatch, model("billing", waitFor("wait"))))
                .isEmpty();
        assertThat(errors(SHIPPING)).hasSize(1);
    }

    private static String call(String process) {
        return "<callActivity id='call' calledElement='" + process + "'/>";
    }

    private static List<ModelFinding> errors(String... files) {
        return shop.deploy(event("paid")).deploy(files).findings().stream()
                .filter(error -> error.code() == ModelFinding.Code.WAIT_TAKES_MESSAGES)
                .toList();
    }

    private static String model(String key, String content) {
        return process(key, "<startEvent id='start'/>" + content);
    }
}
