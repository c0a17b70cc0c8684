package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.server.TestInbox;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseResetTest {

    @Test
    void theResetRemovesCasesWithTheirJobsAndHistory() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.deployCase(
                    """
                    <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL" xmlns:flowable="http://flowable.org/cmmn" targetNamespace="shop">
                      <case id="claim"><casePlanModel id="plan">
                        <planItem id="workItem" definitionRef="work"/><planItem id="laterItem" definitionRef="later"/>
                        <humanTask id="work"/><timerEventListener id="later"><timerExpression>PT1H</timerExpression></timerEventListener>
                      </casePlanModel></case>
                    </definitions>""");
            Map<String, Long> before = RowCounts.ofData(lab.jobs().getTableCounts());
            lab.startCase("claim", "1");
            lab.startCase("claim", "2");

            new TestInbox(lab.server, lab.pool).resetWithInstances();

            assertThat(RowCounts.ofData(lab.jobs().getTableCounts())).isEqualTo(before);
        }
    }

    @Test
    void theInterleavingsRefuseACase() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.deployCase(
                    """
                    <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL" targetNamespace="shop">
                      <case id="claim"><casePlanModel id="plan">
                        <planItem id="workItem" definitionRef="work"/><humanTask id="work"/>
                      </casePlanModel></case>
                    </definitions>""");
            Interleavings test = new TestInbox(lab.server, lab.pool)
                    .interleavings()
                    .action("start", () -> lab.startCase("claim", "1"))
                    .allowWaiting();

            assertThatThrownBy(test::check).hasMessageContaining("can't play cases");
        }
    }
}
