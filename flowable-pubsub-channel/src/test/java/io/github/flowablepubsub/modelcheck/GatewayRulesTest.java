package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.GatewayModels.LOOP;
import static io.github.flowablepubsub.modelcheck.GatewayModels.MERGED;
import static io.github.flowablepubsub.modelcheck.GatewayModels.PAID;
import static io.github.flowablepubsub.modelcheck.GatewayModels.REFUNDED;
import static io.github.flowablepubsub.modelcheck.GatewayModels.SHARED_FIELD;
import static io.github.flowablepubsub.modelcheck.GatewayModels.SHARED_VARIABLE;
import static io.github.flowablepubsub.modelcheck.GatewayModels.gateway;
import static io.github.flowablepubsub.modelcheck.GatewayModels.model;
import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.reflect.Reflection;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.modelcheck.deployments.ModelCheck;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.InboundEventPayloadExtractor;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which event-based gateways the model check reports, and how. */
class GatewayRulesTest extends SharedShop {

    private static final String ENTRY = "LOSING_BRANCH_SETS_VARIABLE:order/either";
    private static final String AMOUNT = out("amount", "amount");
    private static final String PAYMENT_ID = out("paymentId", "paymentId");
    private static final String REFUND_ID = out("refundId", "refundId");

    static Stream<Arguments> wrongModels() {
        String erasesPayment = "Event refunded erases the earlier value of variable paymentId.";
        String swappedAmounts = "Event paid sets variable refundAmount to its field amount."
                + " Event refunded sets variable paidAmount to its field amount.";
        String refundOverwrites = "Event refunded sets variable amount to its field amount.";
        return Stream.of(
                arguments(named("one field fills two variables", SHARED_FIELD), swappedAmounts),
                arguments(
                        named("two fields fill one variable", SHARED_VARIABLE),
                        "Event paid sets variable reference to null. Event refunded sets variable reference to null."),
                arguments(named("a loop", LOOP), swappedAmounts + " " + erasesPayment),
                arguments(
                        named("a loop fills a loser's variable", loopThrough("flowable:class='a.Book'")),
                        erasesPayment),
                arguments(
                        named(
                                "a loop ends by a condition",
                                model(PAYMENT_ID, "", flows("onPaid which") + backIf("${open > 0}"))),
                        erasesPayment),
                arguments(named("a loop around a sub-process", loopAround("")), erasesPayment),
                arguments(
                        named(
                                "an earlier wait fills a loser's variable",
                                after(waitFor("before", "paid", BY_ORDER + PAYMENT_ID))),
                        erasesPayment),
                arguments(
                        named(
                                "an earlier step fills a loser's variable",
                                after("<serviceTask id='before' flowable:expression='${bank.request()}'"
                                        + " flowable:resultVariable='paymentId'/>")),
                        erasesPayment),
                arguments(
                        named(
                                "a data object has a value",
                                model(
                                        PAYMENT_ID,
                                        "",
                                        "<dataObject id='data' name='paymentId'><extensionElements>"
                                                + "<flowable:value>none</flowable:value></extensionElements></dataObject>")),
                        erasesPayment),
                arguments(named("only one branch reads a shared field", model(AMOUNT, "", "")), refundOverwrites),
                arguments(
                        named(
                                "a correlation parameter overwrites another field",
                                model(out("paymentId", "id"), out("orderId", "id"), "")),
                        "Event paid sets variable id to its field orderId. Event refunded sets variable id to null."),
                arguments(
                        named(
                                "a third branch lacks the shared field",
                                model(AMOUNT, AMOUNT, flows("either third") + waitFor("third", "disputed", BY_ORDER))),
                        "Event disputed sets variable amount to its field amount."),
                arguments(
                        named(
                                "in a sub-process",
                                order("<subProcess id='sub'><startEvent id='inner'/>" + flows("inner either")
                                        + gateway(AMOUNT, "") + "</subProcess>" + flows("start sub"))),
                        refundOverwrites));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("wrongModels")
    void aGatewayIsReportedWithEachEventAndItsWrongVariables(String model, String consequence) {
        deploy(model);

        assertThat(shop.findings()).singleElement().satisfies(error -> {
            assertThat(error.ignoreEntry()).isEqualTo(ENTRY);
            assertThat(error.consequence()).isEqualTo(consequence);
            assertThat(error.fix()).contains("docs/recipes/event-gateway.md");
        });
    }

    static Stream<Named<String>> rightModels() {
        return Stream.of(
                named("each branch reads a field of its own", MERGED),
                named("a shared field is on every branch", model(AMOUNT + out("paymentId", "paymentId"), AMOUNT, "")),
                named("only the branch that ends a loop reads a field", model("", REFUND_ID, flows("onPaid either"))),
                named(
                        "a condition tells merged branches apart",
                        model(
                                "",
                                REFUND_ID,
                                flows("onPaid which", "onRefunded which") + backIf("${refundId == null}"))),
                named(
                        "a loop resets the variable",
                        loopThrough("flowable:expression=\"${execution.setVariable('paymentId', null)}\"")),
                named(
                        "a loop resets the variable by a result",
                        loopThrough("flowable:expression='${null}' flowable:resultVariable='paymentId'")),
                named("each round has its own variable", loopAround("<dataObject id='data' name='paymentId'/>")),
                named(
                        "a transient variable",
                        model(PAYMENT_ID.replace("/>", " transient='true'/>"), "", flows("onPaid either"))),
                named("a correlation parameter", model(out("orderId", "paidOrder"), "", "")),
                named(
                        "a timer",
                        paymentOr("<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>")),
                named("a BPMN message", paymentOr("<messageEventDefinition messageRef='paymentMessage'/>")),
                named("an event that an expression names", paymentOr(receives("${awaited}", BY_ORDER))),
                named("a parallel gateway", SHARED_FIELD.replace("eventBasedGateway", "parallelGateway")),
                named("a boundary event", GatewayModels.BOUNDARY));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rightModels")
    void aModelWithoutAWrongValueIsNotReported(String model) {
        deploy(model);

        assertThat(shop.findings()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void aGatewayWhoseEventsDoNotComeFromPubSubIsNotReported() {
        shop.deploy(PAID, REFUNDED, event("shipped"), fixed("shipped", ""), SHARED_FIELD);

        assertThat(shop.found()).noneMatch(finding -> finding.startsWith("LOSING_BRANCH"));
    }

    @Test
    void aGatewayIsNotReportedIfABeanExtractsTheFields() {
        // A proxy fits the interface of every Flowable version.
        Object extractor = Reflection.newProxy(InboundEventPayloadExtractor.class, (proxy, method, args) -> List.of());
        shop.registry().getBeans().put("fields", extractor);
        shop.deploy(PAID, REFUNDED, detecting(", 'payloadExtractorDelegateExpression': '${fields}'"), SHARED_VARIABLE);

        assertThat(shop.found()).noneMatch(finding -> finding.startsWith("LOSING_BRANCH"));
    }

    @Test
    void theErrorIsLoggedOnceAsAWarningUnlessItIsIgnored() {
        assertThat(logOfTwoDeployments(List.of())).singleElement().asString().startsWith("WARN Model check:");
        assertThat(logOfTwoDeployments(List.of(ENTRY))).isEmpty();
    }

    private static List<String> logOfTwoDeployments(List<String> ignored) {
        ModelCheck check = new ModelCheck(
                shop.configuration(),
                shop.registry(),
                () -> false,
                ModelCheckMode.WARN,
                IgnoredFindings.parse(ignored),
                InstantSource.system());
        try (LogLines log = new LogLines()) {
            for (int version = 1; version <= 2; version++) {
                deploy(SHARED_FIELD);
                check.checkAtStart();
            }
            return log.all().stream().filter(line -> line.contains(ENTRY)).toList();
        }
    }

    private static String loopThrough(String step) {
        return model(PAYMENT_ID, REFUND_ID, "<serviceTask id='step' " + step + "/>" + flows("onPaid step either"));
    }

    private static String loopAround(String declaration) {
        return order("<subProcess id='sub'>" + declaration + "<startEvent id='inner'/>" + flows("inner either")
                + gateway(PAYMENT_ID, "") + "</subProcess><userTask id='review'/>" + flows("start sub review sub"));
    }

    private static String after(String before) {
        return order(before + flows("start before either") + gateway(PAYMENT_ID, ""));
    }

    private static String backIf(String condition) {
        return "<exclusiveGateway id='which' default='otherwise'/><userTask id='ship'/>"
                + "<sequenceFlow id='otherwise' sourceRef='which' targetRef='ship'/>"
                + "<sequenceFlow sourceRef='which' targetRef='either'><conditionExpression>" + condition
                + "</conditionExpression></sequenceFlow>";
    }

    private static String paymentOr(String otherEvent) {
        return order("<eventBasedGateway id='either'/>"
                + flows("start either onPaid", "either other")
                + waitFor("onPaid", "paid", BY_ORDER + AMOUNT)
                + "<intermediateCatchEvent id='other'>" + otherEvent + "</intermediateCatchEvent>");
    }

    private static void deploy(String model) {
        shop.deploy(PAID, REFUNDED, event("disputed"), detecting(""), model);
    }
}
