package io.github.flowablepubsub.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.correlation.CaseTest;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("io.github.flowablepubsub.correlation.CaseTest#isThere")
class CaseOrdersTest {
    @Test
    void aCaseIsOverdue_andItsTimelineNamesThePlanItem() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.server.createTopic("cases");
            lab.server.createSubscription("cases-sub", "cases");
            lab.node.deployEvents(Map.of(
                    "c.channel",
                    Models.channel("cases-sub", "{\"expectWithin\": \"PT0.001S\"}"),
                    "e.event",
                    Models.event("auftragAbgeschlossen")));
            lab.deployCase(CaseTest.waiting("delivery", "auftragAbgeschlossen", "<humanTask id=\"danach\"/>"));
            String instance = lab.startCase("delivery", "A-1");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> inbox.overdue(10).total() == 1);
            WaitingInstance wait = inbox.search("A-1").waiting().get(0);
            assertThat(wait.businessKey()).isEqualTo("Auftrag A-1");

            lab.inbox.messageInState(lab.server.publish("cases", Models.completion("A-1", 1)), "DONE");
            assertThat(inbox.search("Auftrag A-1").entries())
                    .anyMatch(entry -> entry instanceof Timeline.Delivered delivered
                            && delivered.instance().equals(instance)
                            && wait.activity().equals(delivered.activity()));
        }
    }
}
