package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.detecting;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a channel whose deduplication key names no field of its event, in the default mode. */
class UnknownKeyFieldTest {
    private static final Shop SHOP = new Shop(settings -> settings.setModelCheckMode(ModelCheckMode.REFUSE));
    private static final String REFUNDED = event("refunded").replace("amount", "refundId");
    private static final String START = process("refund", start("start", "refunded", ""));

    @AfterEach
    void undeploy() {
        SHOP.undeployAll();
    }

    @AfterAll
    static void close() {
        SHOP.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "payload:refundID         | payload:refundId",
                "payload:orderId,refundID | payload:orderId,refundId",
            })
    void aMisspeltFieldIsRefused_inTheKeyOfAChannelOrOfAnEvent(String faulty, String right) {
        SHOP.deploy(event("paid"), REFUNDED, START);

        assertThatThrownBy(() -> SHOP.deploy(ofChannel(faulty)))
                .hasMessageContainingAll("refused", "at policy.deduplication.key", "Did you mean refundId?");
        assertThatThrownBy(() -> SHOP.deploy(ofRefunds(faulty)))
                .hasMessageContainingAll(
                        "at policy.events.refunded.deduplication.key", "Event refunded has no field refundID.");
        assertThatThrownBy(() -> SHOP.deploy(fixed("refunded", ", 'policy': {" + key(faulty) + "}")))
                .hasMessageContaining("Event refunded has no field refundID.");

        assertThat(SHOP.deploy(ofChannel(right)).findings()).isEmpty();
        assertThat(SHOP.deploy(ofRefunds(right)).findings()).isEmpty();
    }

    @Test
    void anyOtherNameIsRefusedIfTheDeploymentHasTheEvent() {
        assertThatThrownBy(() -> deployWithEvents(ofChannel("payload:reference")))
                .hasMessageContaining("No deployed event has a field reference.");
        assertThatThrownBy(() -> deployWithEvents(ofRefunds("payload:amount")))
                .hasMessageContaining("Event refunded has no field amount.");
        assertThatThrownBy(() -> deployWithEvents(ofChannel("payload:amount,refundId")))
                .hasMessageContaining("No deployed event has all of the fields amount, refundId.");
        assertThatThrownBy(() -> deployWithEvents(ofChannel("payload:,"))).hasMessageContaining("a field ,.");

        deployWithEvents(ofChannel("payload:refundId"));
    }

    @Test
    void anEventWithItsOwnKeyNeedsNoFieldOfTheChannelsKey() {
        String events = "'events': {'refunded': {" + key("content") + "}}";
        deployWithEvents(fixed("refunded", ", 'policy': {" + key("payload:amount") + ", " + events + "}"));

        assertThat(SHOP.deploy(START).findings()).isEmpty();
    }

    @Test
    void anEventThatComesLaterOrLosesTheFieldIsAcceptedAndReported() {
        SHOP.deploy(ofRefunds("payload:refundId"), event("refunded"), START);
        assertThat(SHOP.found()).containsExactly("INEFFECTIVE_OPTION:policy.events.refunded.deduplication.key");

        assertThat(SHOP.deploy(REFUNDED).findings()).isEmpty();
        assertThat(SHOP.deploy(event("refunded")).findings()).hasSize(1);
    }

    @Test
    void aChannelMayComeBeforeTheVersionOfItsEventThatAddsTheField() {
        SHOP.deploy(event("refunded"), START, ofRefunds("payload:refundId"), REFUNDED);

        assertThat(SHOP.findings()).isEmpty();
    }

    @Test
    void aFileThatIsAlreadyDeployedIsReported_butLoadsAndConsumes_andMayBeDeployedAgain() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.server.createTopic("refunds");
            lab.server.createSubscription("in-sub", "refunds");
            String faulty = ofChannel("payload:refundID");
            lab.node.deployEvents(Map.of("in.channel", faulty));
            Shop.deploy(lab.node, "", REFUNDED, START);
            lab.node.pubsub.stop();

            try (Node upgraded = Node.start(
                    lab.database,
                    Node.settings(lab.server.endpoint()).setModelCheckMode(ModelCheckMode.REFUSE),
                    engine -> {})) {
                upgraded.deployEvents(Map.of("in.channel", faulty + " ", "refunded.event", REFUNDED));
                String id = lab.server.publish("refunds", "{\"orderId\": \"1\"}", Map.of("type", "refunded"));

                InboxTable.Row row = lab.inbox.messageInState(id, "DONE");
                assertThat(row.reason()).isNull();
                assertThat(upgraded.pubsub.inbox().checkModels())
                        .extracting(ModelFinding::ignoreEntry)
                        .containsExactly("INEFFECTIVE_OPTION:in/policy.deduplication.key");
            }
        }
    }

    private static String key(String key) {
        return "'deduplication': {'key': '" + key + "'}";
    }

    private static String ofChannel(String key) {
        return detecting(", 'policy': {" + key(key) + "}");
    }

    private static String ofRefunds(String key) {
        return detecting(", 'policy': {'events': {'refunded': {" + key(key) + "}}}");
    }

    private static void deployWithEvents(String channel) {
        SHOP.node.deployEvents(Map.of("in.channel", channel, "paid.event", event("paid"), "refunded.event", REFUNDED));
    }
}
