package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.CaseLab;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The model check's rules for CMMN cases. */
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseRulesTest {

    private static CaseLab lab;

    @BeforeAll
    static void startEngines() {
        lab = new CaseLab(Map.of());
        lab.node.deployEvents(Map.of(
                "paid.event", event("paid"), "in.channel", fixed("paid", ""), "out.channel", outbound("requests", "")));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static List<String> found(String start, String plan) {
        return found("claim", start, plan);
    }

    private static List<String> found(String key, String start, String plan) {
        return found(lab, key, start, plan);
    }

    private static List<String> found(CaseLab lab, String key, String start, String plan) {
        lab.deployCase(
                """
                <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL" xmlns:flowable="http://flowable.org/cmmn" targetNamespace="shop">
                  <case id="%s">%s<casePlanModel id="plan">%s</casePlanModel></case>
                </definitions>"""
                        .formatted(key, start, plan));
        return lab.node.pubsub.inbox().checkModels().stream()
                .map(finding -> finding.code() + ":" + finding.element())
                .toList();
    }

    private static String item(String id) {
        return "<planItem id='%1$sItem' definitionRef='%1$s'/>".formatted(id);
    }

    private static String listener(String id, String extensions) {
        return item(id) + "<eventListener id='%s'>%s</eventListener>".formatted(id, receives("paid", extensions));
    }

    private static String stage(String control, String content) {
        return "<planItem id='stageItem' definitionRef='stage'>" + control + "</planItem><stage id='stage'>" + content
                + "</stage>";
    }

    @Test
    void aCorrectlyConfiguredCaseEventListenerRaisesNoFinding() {
        assertThat(found("", listener("wait", BY_ORDER + out("amount", "amount"))))
                .isEmpty();
    }

    @Test
    void aMissingCorrelationAndAnUnknownFieldAreReportedForAListenerInsideAStage() {
        assertThat(found("", stage("", listener("wait", out("amuont", "amount")))))
                .containsExactly("MISSING_CORRELATION:wait", "UNKNOWN_FIELD:wait");
    }

    @Test
    void aCaseStartEventIsReportedForAnUnknownFieldButNotForAMissingCorrelation() {
        assertThat(found(receives("paid", out("total", "total")), item("work") + "<humanTask id='work'/>"))
                .containsExactly("UNKNOWN_FIELD:claim");
    }

    @Test
    void anUnknownChannelAndAnUnknownFieldOfACaseSendTaskAreReported() {
        String extensions =
                "<flowable:channelKey>request</flowable:channelKey><flowable:eventInParameter source='${id}' target='id'/>";
        String task =
                item("send") + "<task id='send' flowable:type='send-event'>" + receives("paid", extensions) + "</task>";

        assertThat(found(receives("paid", ""), task)).containsExactly("UNKNOWN_CHANNEL:send", "UNKNOWN_FIELD:send");
    }

    @Test
    void ineffectiveSettingsAndConstantFieldValuesAreReported() {
        String task = item("send") + "<task id='send' flowable:type='send-event'>"
                + receives(
                        "paid",
                        "<flowable:channelKey>requests</flowable:channelKey>" + Snippets.in("orderId", "orderId"))
                + "</task>";
        String start = receives("paid", out("${amount}", "amount").replace("source", "sourceExpression"));

        assertThat(found(start, task)).containsExactly("CONSTANT_FIELD_VALUE:send", "INEFFECTIVE_SETTING:claim");
    }

    @Test
    void aSourceExpressionOnASendTasksInParameterIsReportedAsHavingNoEffect() {
        String parameter = "<flowable:eventInParameter sourceExpression='${orderId}' target='orderId'/>";
        String task = item("send") + "<task id='send' flowable:type='send-event'>"
                + receives("paid", "<flowable:channelKey>requests</flowable:channelKey>" + parameter) + "</task>";

        assertThat(found(receives("paid", ""), task)).containsExactly("INEFFECTIVE_SETTING:send");
        assertThat(lab.node.pubsub.inbox().checkModels().toString()).contains("source=\"${orderId}\"");
    }

    @Test
    void listenersAreNotReportedAsAmbiguousIfTheirStagesMaySetDifferentKeys() {
        String stage =
                """
                <stage id='%1$s'><extensionElements><flowable:planItemLifecycleListener targetState='active'
                  expression="${planItemInstance.setVariableLocal('orderId', '%1$s')}"/></extensionElements>%2$s</stage>""";
        String plan = item("a")
                + item("b")
                + stage.formatted("a", listener("left", BY_ORDER))
                + stage.formatted("b", listener("right", BY_ORDER));

        assertThat(found("", plan)).isEmpty();
        assertThat(found("", plan.replaceAll("(?s)<flowable:planItemLifecycleListener.*?/>", "")))
                .containsExactly("AMBIGUOUS_RECEIVERS:left");
    }

    @Test
    void theOldIdOfARenamedCaseIsReportedUntilItIsRedeployedWithoutItsStartEvent() {
        String work = item("work") + "<humanTask id='work'/>";
        found("complaint", receives("paid", ""), work);

        assertThat(found(receives("paid", ""), work)).containsExactly("OBSOLETE_START:complaint");
        assertThat(found("complaint", "", work)).isEmpty();
    }

    @Test
    void inFailModeDeployingARenamedCaseIsRefusedWhileItsOldIdStillStartsOnTheSameEvent() {
        String work = item("work") + "<humanTask id='work'/>";
        try (CaseLab strict = new CaseLab(Map.of(), settings -> settings.setModelCheckMode(ModelCheckMode.FAIL))) {
            strict.node.deployEvents(Map.of("paid.event", event("paid"), "in.channel", fixed("paid", "")));
            found(strict, "complaint", receives("paid", ""), work);

            assertThatThrownBy(() -> found(strict, "claim", receives("paid", ""), work))
                    .hasMessageContainingAll("OBSOLETE_START", "rolled back");
            assertThat(strict.database.strings("select KEY_ from ACT_CMMN_CASEDEF"))
                    .containsExactly("complaint");

            found(strict, "complaint", "", work);
            assertThat(found(strict, "claim", receives("paid", ""), work)).isEmpty();
        }
    }

    @Test
    void anOlderCaseVersionCountsAsAReceiverWhileItHasARunningInstance() {
        String work = item("work") + "<humanTask id='work'/>";
        found("", stage("<itemControl><manualActivationRule/></itemControl>", listener("wait", BY_ORDER)));
        String instance = lab.startCase("claim", "SO-1");
        assertThat(found("", work)).isEmpty();

        lab.cases().terminateCaseInstance(instance);
        assertThat(found("", work)).containsExactly("NO_RECEIVER:in-paid");
    }

    @Test
    void twoListenersAreAmbiguousOnlyIfBothListenAtOnce() {
        String inner = listener("right", BY_ORDER);
        String both = item("left") + "%s" + listener("left", BY_ORDER).replace(item("left"), "");

        assertThat(found("", both.formatted(stage("", inner)))).containsExactly("AMBIGUOUS_RECEIVERS:left");
        assertThat(found("", both.formatted(stage("<itemControl><manualActivationRule/></itemControl>", inner))))
                .isEmpty();
    }
}
