package io.github.flowablepubsub.modelcheck.deployments;

import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Like {@link OlderVersionsTest}, but for running CMMN cases that read a renamed event field. */
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseOlderVersionsTest {

    private static final String CLAIM =
            """
            <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                xmlns:flowable="http://flowable.org/cmmn" targetNamespace="shop">
              <case id="claim"><casePlanModel id="plan">
                <planItem id="waitItem" definitionRef="wait"/>
                <eventListener id="wait"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  <flowable:eventOutParameter source="amount" target="booked"/>
                </extensionElements></eventListener>
              </casePlanModel></case>
            </definitions>""";

    @Test
    void aRunningCaseThatReadsARenamedFieldIsReported() {
        try (CaseLab lab = new CaseLab(Map.of(), settings -> settings.setModelCheckMode(ModelCheckMode.FAIL)
                .setAutoStart(false))) {
            lab.node.deployEvents(Map.of("paid.event", event("paid"), "paid.channel", fixed("paid", "")));
            lab.deployCase(CLAIM);
            lab.cases()
                    .createCaseInstanceBuilder()
                    .caseDefinitionKey("claim")
                    .variable("orderId", "4711")
                    .start();
            lab.node.deployEvents(Map.of("paid.event", event("paid").replace("amount", "total")));
            lab.deployCase(CLAIM.replace("amount", "total"));

            lab.node.pubsub.start();

            assertThat(lab.node.pubsub.inbox().modelHints())
                    .singleElement()
                    .asString()
                    .contains("older version of case claim", "field amount");
        }
    }
}
