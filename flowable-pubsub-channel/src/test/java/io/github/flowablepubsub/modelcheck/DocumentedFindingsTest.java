package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * For each kind of model check finding in docs/model-check.md, the faulty example raises the finding, and the corrected
 * example raises none.
 */
class DocumentedFindingsTest extends SharedShop {

    @ParameterizedTest
    // LateReplyTest covers the excluded finding, REUSED_REQUEST_KEY.
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REUSED_REQUEST_KEY")
    void eachFindingsDocumentedExampleRaisesIt_andTheDocumentedFixClearsIt(ModelFinding.Code code) throws IOException {
        String page = Files.readString(Path.of("../docs/model-check.md"));
        String section = page.substring(page.indexOf("### `" + code + "`"));
        String diff = Manual.codeIn(section, "diff").get(0);

        deploy(code, version(diff, "+"));
        assertThat(shop.findings()).extracting(ModelFinding::code).contains(code);

        shop.undeployAll();
        deploy(code, version(diff, "-"));
        assertThat(shop.findings()).isEmpty();
        assertThat(shop.hints()).isEmpty();
    }

    private static String version(String diff, String leftOut) {
        return diff.lines()
                .filter(line -> !line.startsWith(leftOut))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    private static void deploy(ModelFinding.Code code, String snippet) {
        String waits = order(waitFor("wait"));
        String payments = fixed("paid", "");
        shop.deploy(event("paid"), event("paidForAudit"), outbound("requests", ""));
        switch (code) {
            case NO_RECEIVER -> shop.deploy(inbound("in", "," + snippet), waits);
            case INEFFECTIVE_OPTION -> shop.deploy(fixed("paid", "," + snippet), waits);
            case UNKNOWN_CHANNEL ->
                shop.deploy(order("<serviceTask id='send' flowable:type='send-event'>" + receives("paid", snippet)
                        + "</serviceTask>"));
            case CONSTANT_FIELD_VALUE -> shop.deploy(order(Snippets.send("paid", "requests", snippet)));
            case AMBIGUOUS_RECEIVERS -> shop.deploy(payments, order(waitFor("ship") + waitFor("invoice") + snippet));
            case START_TAKES_MESSAGES -> shop.deploy(payments, waits, process("audit", snippet));
            case OBSOLETE_START -> {
                shop.deploy(payments, process("order", Snippets.start("start", "paid", "")));
                String renamed = process("fulfilment", Snippets.start("start", "paid", ""));
                shop.deployProcessFile("", "order.bpmn", renamed.replace("</definitions>", snippet + "</definitions>"));
            }
            case LOSING_BRANCH_SETS_VARIABLE -> {
                String[] branches = snippet.split("<!--.*-->", -1);
                shop.deploy(payments, event("refunded"), GatewayModels.model(branches[1], branches[2], ""));
            }
            case SHARED_VARIABLE -> shop.deploy(payments, SharedVariablesTest.bookingParcels(snippet));
            case CANCELLED_STEP ->
                shop.deploy(
                        payments,
                        event("cancelled"),
                        order(CancelledStepsTest.scope(Snippets.flows("in awaitPayment book")
                                                + CancelledStepsTest.WAIT.replace("'wait'", "'awaitPayment'")
                                                + CancelledStepsTest.BOOK)
                                        .replace("scope", "payment")
                                + snippet + CancelledStepsTest.CANCELLED + "</boundaryEvent>"));
            case WAIT_TAKES_MESSAGES ->
                shop.deploy(
                        fixed("paid", "," + snippet),
                        waits,
                        process("express", "<startEvent id='start'/>" + waitFor("wait")));
            default -> {
                String eventType = snippet.contains("eventType") ? "" : "<flowable:eventType>paid</flowable:eventType>";
                String correlation = snippet.contains("Correlation") || code == ModelFinding.Code.MISSING_CORRELATION
                        ? ""
                        : BY_ORDER;
                shop.deploy(
                        payments,
                        order("<receiveTask id='wait'><extensionElements>" + eventType + correlation + snippet
                                + "</extensionElements></receiveTask>"));
            }
        }
    }
}
