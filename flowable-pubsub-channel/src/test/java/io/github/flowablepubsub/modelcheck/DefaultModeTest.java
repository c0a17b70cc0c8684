package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.correlation;
import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.in;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.send;
import static io.github.flowablepubsub.modelcheck.Snippets.start;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.collect.Collections2;
import io.github.flowablepubsub.lab.Node;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests which deployments a plain engine refuses in the mode {@code REFUSE}. The node {@link #unchecked} shares the
 * database, and deploys the faulty files that an app had before.
 */
@Tag("extended")
class DefaultModeTest {

    private static final String PAYMENTS = fixed("paid", "");
    private static final String WAITS = order(waitFor("wait"));
    private static final String UNCORRELATED = order(waitFor("wait", "paid", ""));
    private static final String TWO_DETECTIONS = PAYMENTS.replace("\"paid\"}", "\"paid\", \"jsonField\": \"type\"}");

    private static Shop shop;
    private static Node unchecked;

    @BeforeAll
    static void startEngines() {
        shop = new Shop(settings -> settings.setModelCheckMode(ModelCheckMode.REFUSE));
        unchecked = shop.node(settings -> settings.setModelCheckMode(ModelCheckMode.WARN));
    }

    @AfterEach
    void undeploy() {
        shop.node.pubsub.stop();
        shop.undeployAll();
    }

    @AfterAll
    static void stopEngines() {
        unchecked.close();
        shop.close();
    }

    static Stream<Arguments> faultsAndFixes() {
        String amount = out("amount", "amount");
        String parcels = "<multiInstanceLoopCharacteristics flowable:collection='${parcelIds}'/>";
        return Stream.of(
                arguments("MISSING_CORRELATION:order/wait", UNCORRELATED, WAITS),
                arguments("UNKNOWN_FIELD:order/wait", reads("amuont"), reads("amount")),
                arguments(
                        "UNKNOWN_CORRELATION_PARAMETER:order/wait",
                        order(waitFor("wait", "paid", correlation("orderID", "${orderId}"))),
                        WAITS),
                arguments(
                        "START_TAKES_MESSAGES:audit/start",
                        process("audit", start("start", "paid", "")),
                        process("audit", start("start", "refunded", ""))),
                arguments(
                        "LOSING_BRANCH_SETS_VARIABLE:order/either",
                        GatewayModels.SHARED_FIELD,
                        GatewayModels.model(amount, amount, "")),
                arguments(
                        "SHARED_VARIABLE:order/wait",
                        SharedVariablesTest.bookingParcels("<subProcess id='parcels'>" + parcels),
                        SharedVariablesTest.bookingParcels(
                                "<subProcess id='parcels'>" + parcels + "<dataObject id='own' name='amount'/>")),
                arguments("INEFFECTIVE_OPTION:in-paid/channelEventKeyDetection.fixedValue", TWO_DETECTIONS, PAYMENTS),
                arguments("INEFFECTIVE_OPTION:in-paid/mapping.fields.amuont", maps("amuont"), maps("amount")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faultsAndFixes")
    void aNewErrorIsRefusedUntilItIsFixedOrIgnored(String entry, String faulty, String fixed) {
        shop.deploy(PAYMENTS, event("paid"), event("refunded"), detecting(""), WAITS);
        long before = deployments();

        assertThatThrownBy(() -> shop.deploy(faulty)).hasMessageContainingAll("refused", "add " + entry + " to");
        assertThat(deployments()).isEqualTo(before);
        assertThat(shop.deploy(fixed).findings()).isEmpty();

        try (Node confirming = shop.node(
                settings -> settings.setModelCheckMode(ModelCheckMode.REFUSE).setModelCheckIgnore(List.of(entry)))) {
            Shop.deploy(confirming, "", faulty);
        }
        assertThat(shop.findings()).extracting(ModelFinding::ignoreEntry).containsExactly(entry);
    }

    @Test
    void aRenamedProcessIsRefusedUntilItsOldIdIsRetired() {
        String renamed = process("fulfilment", start("start", "paid", ""));
        shop.deploy(PAYMENTS, event("paid"), process("order", start("start", "paid", "")));

        assertThatThrownBy(() -> shop.deployProcessFile("", "order.bpmn", renamed))
                .hasMessageContaining("OBSOLETE_START");
        assertThat(startedByAPayment()).containsExactly("order");

        String retired = "<process id='order'><startEvent id='retired'/></process></definitions>";
        shop.deployProcessFile("", "order.bpmn", renamed.replace("</definitions>", retired));
        assertThat(startedByAPayment()).containsExactly("fulfilment");
    }

    @Test
    void aWaitIsRefusedIfTheStartEventOfAnUnchangedModelWouldTakeItsMessages() {
        shop.deploy(PAYMENTS, event("paid"), process("audit", start("start", "paid", "")));

        assertThatThrownBy(() -> shop.deploy(WAITS)).hasMessageContaining("START_TAKES_MESSAGES");
    }

    @Test
    void healthyFilesMayComeInAnyOrder_atTheFirstStartAndWhenAFieldIsAddedOrRenamed() {
        for (List<Integer> sequence : Collections2.permutations(List.of(0, 1, 2, 3))) {
            for (String field : List.of("amount", "amount2", "total")) {
                List<String> files = List.of(
                        maps(field),
                        event("paid").replace("amount", field),
                        outbound("requests", ", 'orderingKey': {'eventField': '" + field + "'}"),
                        order(waitFor("wait", "paid", BY_ORDER + out(field, "booked"))
                                + send("paid", "requests", in("${booked}", field))));
                sequence.forEach(index -> shop.deploy(files.get(index)));
                assertThat(shop.findings()).isEmpty();
            }
            shop.undeployAll();
        }
    }

    @Test
    void anOldFaultyModelStopsNeitherItsFirstChannelNorARestart_butANewErrorInItIsRefused() {
        shop.deploy(event("paid"), UNCORRELATED);

        shop.deploy(PAYMENTS).node.pubsub.start();
        shop.deploy(PAYMENTS, event("paid"), UNCORRELATED, process("other", "<startEvent id='start'/>"));

        assertThat(shop.node.pubsub.inbox().modelFindings())
                .extracting(ModelFinding::ignoreEntry)
                .containsExactly("MISSING_CORRELATION:order/wait");
        assertThatThrownBy(() -> shop.deploy(order(waitFor("wait", "paid", out("amuont", "amount")))))
                .hasMessageContaining("UNKNOWN_FIELD")
                .hasMessageNotContaining("MISSING_CORRELATION");
    }

    @Test
    void oneDeploymentMayHaveTheFirstChannelBesideAnOldFaultyModel() {
        shop.deploy(event("paid"), UNCORRELATED);

        deployTogether(PAYMENTS, UNCORRELATED);

        assertThat(shop.found()).containsExactly("MISSING_CORRELATION:wait");
    }

    @Test
    void aDeploymentOfAllKindsOfFilesIsRefusedAsAWhole() {
        assertThatThrownBy(() -> deployTogether(PAYMENTS, UNCORRELATED)).hasMessageContaining("MISSING_CORRELATION");
        assertThatThrownBy(() -> deployTogether(TWO_DETECTIONS, WAITS)).hasMessageContaining("fixedValue");
        assertThat(deployments()).isZero();

        deployTogether(PAYMENTS, WAITS);
        assertThat(shop.findings()).isEmpty();
    }

    @Test
    void anOldFaultyChannelMayBeEdited_andDeployedAgainAfterItsFix() {
        Shop.deploy(unchecked, "", event("paid"), TWO_DETECTIONS, WAITS);

        shop.deploy(TWO_DETECTIONS.replace("-sub", "-other"), PAYMENTS, TWO_DETECTIONS);

        assertThat(shop.found()).containsExactly("INEFFECTIVE_OPTION:channelEventKeyDetection.fixedValue");
    }

    @Test
    void aFixedValueIsRefusedBesideAnyOtherDetection_butMayBeTheFallbackOfAnAttribute() {
        shop.deploy(event("paid"), event("declined"), WAITS);
        String pointer = ", 'channelEventKeyDetection': {'fixedValue': 'paid', 'jsonPointerExpression': '/type'}";

        assertThatThrownBy(() -> shop.deploy(inbound("in", pointer)))
                .hasMessageContainingAll("overrides jsonPointerExpression", "Remove fixedValue");
        assertThatThrownBy(() -> shop.deploy(detecting(pointer))).hasMessageContaining("Remove fixedValue");

        shop.deploy(detecting(", 'channelEventKeyDetection': {'fixedValue': 'paid'}"));
        assertThat(shop.findings()).isEmpty();
    }

    private static String reads(String field) {
        return order(waitFor("wait", "paid", BY_ORDER + out(field, "amount")));
    }

    private static String maps(String field) {
        return fixed("paid", ", 'mapping': {'fields': {'" + field + "': '/sum'}}");
    }

    private static void deployTogether(String channel, String model) {
        shop.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .addString("in.channel", channel)
                .addString("paid.event", event("paid"))
                .addString("order.bpmn", model)
                .deploy();
    }

    private static long deployments() {
        return shop.node.engine.getRepositoryService().createDeploymentQuery().count()
                + shop.node.events().createDeploymentQuery().count();
    }

    private static List<String> startedByAPayment() {
        return shop.node.engine.getRuntimeService().createEventSubscriptionQuery().eventType("paid").list().stream()
                .map(subscription -> subscription.getProcessDefinitionId().replaceFirst(":.*", ""))
                .toList();
    }
}
