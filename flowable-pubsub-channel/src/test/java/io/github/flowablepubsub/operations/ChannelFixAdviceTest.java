package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the advice for messages that wait because of the deployed files, and counts the bills. */
@Tag("extended")
class ChannelFixAdviceTest {

    private static final String TYPED = "{\"jsonField\": \"type\"}";

    private final List<String> bills = new CopyOnWriteArrayList<>();
    private final JavaDelegate bill = execution -> bills.add(execution.getVariable("auftragId", String.class));
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("bill", bill));
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void finishedOrdersAreNotBilledAgain_ifTheirSecondEventTypeIsDeployedAsAdvised() {
        lab.node.deployEvents(Map.of("placed.event", Models.event("placed")));
        lab.deployWithMessage(
                "order",
                """
                <startEvent id="placed"><messageEventDefinition messageRef="m"/></startEvent>
                <sequenceFlow sourceRef="placed" targetRef="bill"/>
                """
                        + Models.service("bill", "bill"));
        lab.server.createSubscription("orders-sub", lab.server.createTopic("orders"));
        deployChannel("'messageNames': {'placed': '%s'}".formatted(Models.MESSAGE));
        List<String> orders = List.of("1", "2", "3");
        orders.forEach(order -> publish("placed", order, "DONE"));
        // The old type of this order was dropped, so its new type is the last copy.
        String dropped = "0";
        List<InboxTable.Row> backlog = Stream.concat(orders.stream(), Stream.of(dropped))
                .map(order -> publish("placedV2", order, "WAITING"))
                .toList();

        for (InboxTable.Row row : backlog) {
            boolean spared = row.equals(backlog.get(orders.size()))
                    && advice(row).contains("has reached, or can still reach, the instance that they are meant for");
            if (advice(row).contains("first discard those") && !spared) {
                Lab.eventually(
                        "discarded",
                        () -> inbox.discard(message(row).seen(), "erika", "sent twice") instanceof RepairResult.Done);
            }
        }
        deployChannel("'messageNames': {'placed': '%1$s', 'placedV2': '%1$s'}".formatted(Models.MESSAGE));
        lab.node.deployEvents(Map.of("placedV2.event", Models.event("placedV2")));
        publish("placedV2", "4", "DONE");
        Lab.eventually("the backlog is finished", () -> backlog.stream()
                .allMatch(row -> message(row).state().successors().isEmpty()));

        assertThat(bills).containsExactlyInAnyOrder(dropped, "1", "2", "3", "4");
    }

    @Test
    void aMessageIsBilledOnce_ifItIsRetriedAsAdvisedAfterItsMessageNameWasCorrected() {
        lab.node.deployEvents(Map.of("paid.event", Models.event("paid")));
        lab.deployWithMessage("order", Models.chainOf(Models.catchMessage("wait"), Models.service("bill", "bill")));
        lab.server.createSubscription("orders-sub", lab.server.createTopic("orders"));
        deployChannel("'messageName': 'Misspelt'");
        lab.startOrder("order", "1");
        InboxTable.Row row = publish("paid", "1", "WAITING");
        deployChannel("'messageName': '%s'".formatted(Models.MESSAGE));

        assertThat(advice(row)).contains("If the channel's correlation has changed since, retry the message");
        Lab.eventually("retried", () -> inbox.retry(message(row).seen(), "erika") instanceof RepairResult.Done);
        lab.done(row);

        assertThat(bills).containsExactly("1");
    }

    private void deployChannel(String names) {
        String correlation = ", 'correlation': {%s, 'processDefinitionKey': 'order', 'variable': 'auftragId'}"
                .formatted(names)
                .replace('\'', '"');
        lab.node.redeployEvents(
                Map.of("orders.channel", Models.channel("orders", "orders-sub", "{}", TYPED, correlation)));
    }

    private InboxTable.Row publish(String event, String order, String state) {
        return lab.inbox.messageInState(
                lab.publish("orders", "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order)), state);
    }

    private InboxMessage message(InboxTable.Row row) {
        return inbox.get(row.id()).orElseThrow();
    }

    private String advice(InboxTable.Row row) {
        return inbox.diagnose(row.id()).orElseThrow().nextStep();
    }
}
