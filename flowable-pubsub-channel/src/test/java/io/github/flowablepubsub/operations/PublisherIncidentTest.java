package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests how operators recover messages that were parked because the publisher changed their format. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("slow")
class PublisherIncidentTest {

    private static final int RENAMED = 200;

    private final BillingLab lab = new BillingLab();

    @BeforeAll
    void deployProcess() {
        lab.node.deployEvents(
                Map.of(
                        "settled.event",
                        """
                        {"key": "settled", "payload": [
                          {"name": "orderId", "type": "string", "correlationParameter": true},
                          {"name": "amount", "type": "long"}]}
                        """));
        lab.node.deployProcess(Models.chain(
                "settlement", Models.catchEvent("settled", "settled").replace("auftragId", "orderId")));
    }

    @AfterAll
    void close() {
        lab.close();
    }

    /**
     * Follows the steps for a renamed correlation field in {@code docs/operations.md}, using the page's
     * snippets.
     */
    @Test
    void messagesParkedDueToARenamedKeyFieldAreDeliveredAfterAMappingFixAndABulkRetry() throws IOException {
        lab.channel("orderUpdates", "{}");
        for (int i = 0; i < RENAMED; i++) {
            start("R-" + i);
            publish("orderUpdates", "'order_id': 'R-" + i + "'");
        }
        deliverCorrect("before");
        soon().until(() -> lab.inbox
                        .rows("STATE_ = 'PARKED' and CHANNEL_KEY_ = 'orderUpdates'")
                        .size()
                == RENAMED);
        String error = lab.inbox.rows("REASON_ = 'NO_CORRELATION_VALUE'").get(0).error();
        assertThat(error).contains(Manual.block("docs/operations.md", "text: renamed-key"));

        deploy("orderUpdates", "{}", Manual.block("docs/operations.md", "json: renamed-key"));
        deliverCorrect("between");
        assertThat(Manual.block("docs/operations.md", "sh: renamed-key"))
                .contains("/retry", "orderUpdates", "NO_CORRELATION_VALUE");
        lab.operator.retryAll(
                InboxFilter.PARKED.withChannel("orderUpdates").withReason(Reason.NO_CORRELATION_VALUE), "erika");
        deliverCorrect("after");

        soon().until(() -> lab.done("orderUpdates") == RENAMED + 3);
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .variableValueLike("orderId", "R-%")
                        .count())
                .isZero();
    }

    @Test
    void aMessageParkedForAnInvalidFieldKeepsItsCorrelationKey_andHoldsBackTheNextMessage() {
        lab.channel("waiting", "{'parking': {'laterMessages': 'wait'}}");
        start("W-1");

        InboxMessage bad = lab.message(publish("waiting", "'orderId': 'W-1', 'amount': '1.200,50 EUR'"), "PARKED");
        InboxMessage next = lab.message(publish("waiting", "'orderId': 'W-1', 'amount': 1"), "WAITING");

        assertThat(bad.correlationKey()).isEqualTo("W-1");
        assertThat(next.heldBack()).isTrue();
        lab.operator.discard(bad.seen(), "erika", "sent again");
        lab.message(next.messageId(), "DONE");
    }

    @Test
    void twoUnreadableCopiesAreDeduplicatedOnceAMappingFixMakesThemReadable() {
        String policy = "{'deduplication': {'key': 'correlationKey'}}";
        ChannelId channel = lab.channel("paused", policy);
        lab.operator.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "repair");
        String fields = "'orderId': 'P-1', 'amount': 'twelve', 'cents': 1200";
        String first = publish("paused", fields);
        lab.message(first, "OPEN");
        String copy = publish("paused", fields);
        lab.message(copy, "OPEN");

        deploy("paused", policy, "'mapping': {'fields': {'amount': '/cents'}}");
        lab.operator.resume(channel, "erika", null);

        lab.message(first, "WAITING");
        assertThat(lab.message(copy, "DISCARDED").error()).contains("Duplicate of message " + first);
    }

    @Test
    void aRetriedMessageIsDiscardedIfANewlyDeployedFilterRejectsIt() {
        lab.channel("shared", "{}");
        InboxMessage foreign = lab.message(publish("shared", "'budget': 1"), "PARKED");

        deploy("shared", "{}", "'eventFilter': [{'path': '/orderId'}]");
        lab.operator.retry(foreign.seen(), "erika");

        assertThat(lab.message(foreign.messageId(), "DISCARDED").reason()).isEqualTo("FILTERED");
    }

    @Test
    void aMessageIsDeliveredEvenIfAFilteredMessageHadTheSameDeduplicationKey() {
        String policy = "{'deduplication': {'key': 'attribute:id', 'onConflict': 'ignore'}}";
        lab.channel("numbered", policy);
        deploy("numbered", policy, "'eventFilter': [{'path': '/orderId'}]");
        start("N-1");
        Map<String, String> id = Map.of("id", "7");

        lab.message(lab.server.publish("numbered", "{\"budget\": 1}", id), "DISCARDED");
        lab.message(lab.server.publish("numbered", "{\"type\": \"settled\", \"orderId\": \"N-1\"}", id), "DONE");
    }

    private void deliverCorrect(String order) {
        start(order);
        lab.message(publish("orderUpdates", "'orderId': '" + order + "'"), "DONE");
    }

    private void start(String order) {
        lab.node.engine.getRuntimeService().startProcessInstanceByKey("settlement", Map.of("orderId", order));
    }

    private String publish(String topic, String fields) {
        return lab.server.publish(topic, ("{'type': 'settled', " + fields + "}").replace('\'', '"'));
    }

    /** Deploys a channel again, and waits until the node uses the new file. */
    private void deploy(String key, String policy, String option) {
        long streams = lab.stats(key).streamsOpened();
        String more = ", 'consumer': {'maxOutstandingMessages': 500}, " + option;
        String file = Models.channel(key, key + "-sub", policy, "{'jsonField': 'type'}", more);
        lab.node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
        soon().until(() -> lab.stats(key).streamsOpened() > streams);
    }
}
