package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests that the error text of a message parked as {@code NO_MATCH} describes the CMMN cases that have the message's
 * correlation key. Needs a CMMN engine.
 */
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
@Tag("rejection-is-an-outcome")
class CaseWhereaboutsTest {

    @Test
    void theErrorOfAnUnmatchedMessageNamesACaseThatWaitsForAnotherEventWithItsCorrelationKey() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.server.createTopic("cases");
            lab.server.createSubscription("cases-sub", "cases");
            String policy = "{\"buffer\": {\"timeToLive\": \"PT0S\"}}";
            String detection = "{\"jsonField\": \"type\"}";
            lab.node.deployEvents(Map.of(
                    "cases.channel", Models.channel("cases", "cases-sub", policy, detection, ""),
                    "delivered.event", Models.event("delivered"),
                    "paid.event", Models.event("paid")));
            lab.deployCase(CaseTest.waiting("shipment", "delivered", "<humanTask id=\"afterwards\"/>"));
            String instance = lab.startCase("shipment", "A-1");
            lab.startCase("shipment", "A-2");

            String id = lab.server.publish("cases", "{\"type\": \"paid\", \"auftragId\": \"A-1\"}", Map.of());
            InboxTable.Row row = lab.inbox.messageInState(id, "PARKED");
            assertThat(row.reason()).isEqualTo("NO_MATCH");
            assertThat(row.error())
                    .contains("Known of key A-1: case instance " + instance + " waits with plan item instance ")
                    .endsWith(" for event delivered with this key");
        }
    }
}
