package io.github.flowablepubsub.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Models;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Checks a case's send, which is always synchronous. */
class CaseSendTest {

    @Test
    @EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
    void aCaseThatIsRolledBackPublishesNothing() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.server.createTopic("cases");
            lab.node.deployEvents(
                    Map.of("c.channel", Models.outbound("cases", "{}"), "c.event", Models.event("cases")));
            lab.deployCase(
                    """
                    <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                        xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                      <case id="sends"><casePlanModel id="plan">
                        <planItem id="i-send" definitionRef="send"/>
                        <planItem id="i-book" definitionRef="book"><entryCriterion sentryRef="sent"/></planItem>
                        <sentry id="sent">
                          <planItemOnPart sourceRef="i-send"><standardEvent>complete</standardEvent></planItemOnPart>
                        </sentry>
                        <task id="send" flowable:type="send-event"><extensionElements>
                          <flowable:eventType>cases</flowable:eventType>
                          <flowable:channelKey>cases</flowable:channelKey>
                          <flowable:eventInParameter source="send" target="text"/>
                        </extensionElements></task>
                        <task id="book" flowable:type="java" flowable:expression="${auftragId.substring(3)}"/>
                      </casePlanModel></case>
                    </definitions>
                    """);

            assertThatThrownBy(() -> lab.startCase("sends", "A"))
                    .hasRootCauseInstanceOf(StringIndexOutOfBoundsException.class);
            assertThat(SynchronousSendTest.published(lab.server, "cases")).isEmpty();

            lab.startCase("sends", "A-100");
            assertThat(SynchronousSendTest.published(lab.server, "cases")).containsExactly("send");
        }
    }
}
