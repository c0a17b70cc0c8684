package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the text that explains a message's state to an operator. The messages arrive through a real channel. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExplainTest {

    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("fails", (JavaDelegate) execution -> {
                throw new IllegalStateException("secret");
            }),
            settings -> settings.setModelCheckIgnore(List.of("START_TAKES_MESSAGES:recorder/s")));

    @BeforeAll
    void start() {
        String typed = "{\"jsonField\": \"type\"}";
        lab.node.deployEvents(Map.of("a.event", Models.event("a"), "b.event", Models.event("b")));
        lab.channel("waits", "{}", typed)
                .channel("no-buffer", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}", typed)
                .channel("soon", "{\"buffer\": {\"alarmAfter\": \"PT0.1S\"}}", typed)
                .channel("still", "{\"buffer\": {\"alarmAfter\": \"PT0S\"}}", typed)
                .channel("back", "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}", typed);
        lab.node.deployProcess(Models.PROCESS);
        lab.node.deployProcess(Models.chain("error", Models.catchEvent("w", "a"), Models.service("s", "fails")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private InboxTable.Row publish(String channel, String event, String order, String state) {
        return lab.inbox.messageInState(
                lab.publishNew(channel, "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order)), state);
    }

    private String explain(InboxTable.Row row) {
        return String.join("\n", lab.node.pubsub.inbox().explain(row.id()));
    }

    @Test
    void explainsWhatAMessageWaitsForAndWhenItExpires_andWhichMessageHoldsBackTheNext() {
        InboxTable.Row first = publish("waits", "a", "1", "WAITING");
        assertThat(explain(first))
                .contains(
                        "Message " + first.messageId() + " of channel waits (row " + first.id() + ")",
                        "It is WAITING as NO_MATCH after 1 delivery attempt.",
                        "until an instance waits for event a with key 1",
                        "Its time to live ends at ",
                        "Waiting since ",
                        ". Alerts at ");
        InboxTable.Row second = publish("waits", "a", "1", "WAITING");
        assertThat(explain(second))
                .contains("An older message a of the same key goes first, and is waiting as NO_MATCH. That is row "
                        + first.id() + " (message " + first.messageId() + "). Resolve that message first");
    }

    @Test
    void theExplanationOfAWaitingMessageSaysWhenItRaisedAnAlert_orThatNoAlertIsSet() {
        InboxTable.Row row = publish("soon", "a", "7", "WAITING");
        Lab.eventually("alarm", () -> explain(row).contains("Alerted at "));
        InboxMessage message = lab.node.pubsub.inbox().get(row.id()).orElseThrow();
        assertThat(explain(row))
                .contains("Waiting since " + message.waitingSince() + ". Alerted at " + message.alarmedAt());
        assertThat(explain(publish("still", "a", "8", "WAITING"))).contains(". No alert is set");
    }

    @Test
    void explainsWhyAMessageIsParkedAndWhatTheOperatorShouldDo() {
        InboxTable.Row row = publish("no-buffer", "a", "4", "PARKED");
        assertThat(explain(row))
                .contains(
                        "It is PARKED as NO_MATCH",
                        "Check whether its instance ended, never started, or has another key",
                        "as a dead-letter job",
                        "No subscription for event a that matches");
    }

    @Test
    void explainsWhenAFailingMessageIsRetriedAndThatItBlocksTheNext_withoutQuotingItsBody() {
        lab.startOrder("error", "5");
        InboxTable.Row first = publish("back", "a", "5", "OPEN");
        Lab.eventually("failed", () -> explain(first).contains("The next attempt is at "));
        assertThat(explain(first))
                .contains("see LAST_ERROR_ of row " + first.id())
                .doesNotContain("secret");
        assertThat(explain(publish("back", "b", "5", "OPEN")))
                .contains("That is row " + first.id() + " ", "Resolve that message first.");
    }

    private static String audit(String key, String event) {
        return Models.definitions(
                key,
                "<startEvent id=\"s\"><extensionElements><flowable:eventType>%s</flowable:eventType></extensionElements>"
                                .formatted(event)
                        + "</startEvent><userTask id=\"read\"/>" + Models.flow("s", "read"));
    }

    /**
     * With the finding ignored, a start event consumes an early message that was meant for a catch event of another
     * process. The test applies the remedy that the docs describe.
     */
    @Test
    void explainsThatAStartEventTookAnEarlyMessage_andGivingTheStartItsOwnEventFixesThat() {
        for (String event : List.of("cancellation", "return", "returnLog")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        lab.node.deployProcess(Models.chain("s1", Models.catchEvent("w", "cancellation"), Models.userTask("t")));
        lab.node.deployProcess(Models.chain("s2", Models.catchEvent("w", "return"), Models.userTask("t")));
        lab.node.deployProcess(audit("recorder", "cancellation")).deployProcess(audit("log", "returnLog"));

        InboxTable.Row taken = publish("waits", "cancellation", "20", "DONE");
        assertThat(lab.tasks(lab.startOrder("s1", "20"))).isZero();
        assertThat(explain(taken))
                .contains(
                        "Each message of event cancellation starts recorder:1:",
                        "let the start have an event of its own");

        lab.channel("returns", "{}", "{\"fixedValue\": \"return\"}");
        lab.server.createSubscription("log-sub", "returns");
        lab.node.deployEvents(
                Map.of("log.channel", Models.channel("log", "log-sub", "{}", "{\"fixedValue\": \"returnLog\"}", "")));
        lab.publish("returns", "{\"auftragId\": \"21\"}");
        Lab.eventually("audited", () -> lab.tasksOf("log") == 1);
        String order = lab.startOrder("s2", "21");
        Lab.eventually("delivered", () -> lab.tasks(order) == 1);
    }

    @Test
    void explainsWhenAMessageWasDelivered_andSaysIfItsChannelOrReasonIsUnknown() {
        lab.channel("fixed", "{}");
        lab.startOrder("order-fulfilment", "6");
        InboxTable.Row row = publish("fixed", "whatever", "6", "DONE");
        assertThat(explain(row)).contains("It was delivered at ", "It is not delivered again.");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set CHANNEL_KEY_ = 'gone', STATE_ = 'PARKED', REASON_ = 'own'"
                + " where ID_ = " + row.id());
        assertThat(explain(row))
                .contains("This node knows no channel gone", "Its reason is unknown to this version (own)");
    }

    @Test
    void withStrictOrderingTheExplanationOfAHeldBackMessageNamesTheMessageThatBlocksIt() {
        lab.channel("strict", "{\"order\": \"strict\"}", "{\"jsonField\": \"type\"}");
        InboxTable.Row first = publish("strict", "a", "30", "WAITING");
        assertThat(explain(publish("strict", "b", "30", "WAITING"))).contains("That is row " + first.id() + " ");
    }

    @Test
    void theExplanationOfAHeldBackMessageNamesTheParkedMessageThatBlocksIt() {
        lab.channel(
                "later",
                "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"laterMessages\": \"wait\"}}",
                "{\"jsonField\": \"type\"}");
        InboxTable.Row first = publish("later", "a", "31", "PARKED");
        assertThat(explain(publish("later", "b", "31", "WAITING")))
                .contains("That is row " + first.id() + " ", "is parked as NO_MATCH");
    }

    @Test
    void theExplanationShowsAnOperatorsDiscardReasonInFull_butNoErrorThatMayQuoteTheBody() {
        InboxTable.Row row = publish("waits", "b", "32", "WAITING");
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set STATE_ = 'PARKED', REASON_ = 'UNREADABLE', LAST_ERROR_ = 'secret' where ID_ = "
                        + row.id());
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        inbox.discard(
                inbox.get(row.id()).orElseThrow().seen(),
                "erika",
                "sent twice. Messages of the exceptions: see ‖ ticket 7");
        assertThat(explain(row)).contains("sent twice", "ticket 7").doesNotContain("secret");
    }

    @Test
    void explainsWhetherAWaitingMessageWillBeParkedOrDiscardedWhenItExpires() {
        lab.channel("dropping", "{\"parking\": {\"onNoMatch\": \"discard\"}}", "{\"jsonField\": \"type\"}");
        assertThat(explain(publish("waits", "a", "40", "WAITING")))
                .contains("then it is parked.")
                .doesNotContain("policy.");
        assertThat(explain(publish("dropping", "a", "41", "WAITING"))).contains("then it is discarded.");
    }

    @Test
    void durationsAreShownInWords_evenIfAnEarlierReleaseStoredThemInIsoFormat() {
        InboxTable.Row row = publish("no-buffer", "a", "42", "PARKED");
        assertThat(row.error()).contains("its time to live of 0 seconds ended");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set REASON_ = 'PROCESS_FAILED',"
                + " LAST_ERROR_ = 'Given up after PT25H30M, failing since then: The node died ‖ none' where ID_ = "
                + row.id());
        assertThat(explain(row))
                .contains("Given up after 1 day 1 hour 30 minutes, failing")
                .doesNotContain("may quote");
    }

    @Test
    void theExplanationBlamesTheRelayOnlyIfTheMessageIsLongOverdue() {
        InboxTable.Row row = publish("no-buffer", "a", "43", "PARKED");
        // No node delivers the messages of an unknown channel, so the row stays open.
        String reopen =
                "update FLW_PUBSUB_INBOX set CHANNEL_KEY_ = 'idle', STATE_ = 'OPEN', NEXT_ATTEMPT_ = %s where ID_ = "
                        + row.id();
        lab.inbox.sql(reopen.formatted("current_timestamp"));
        assertThat(explain(row)).contains("It is queued for delivery.").doesNotContain("relay");
        lab.inbox.sql(reopen.formatted("dateadd(minute, -5, current_timestamp)"));
        assertThat(explain(row)).contains("It has been due since", "a node runs the relay");
        lab.inbox.sql(reopen.formatted("null"));
        assertThat(explain(row)).contains("Nothing holds it back any more.").doesNotContain("relay");
    }
}
