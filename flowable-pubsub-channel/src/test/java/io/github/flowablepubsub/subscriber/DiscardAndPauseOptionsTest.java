package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code onUnknownEvent}, {@code onConflict} and {@code pauseAtBacklog} on a running channel.
 * {@code OldestFirstContract} tests the options that hold messages back.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safe-before-ack")
class DiscardAndPauseOptionsTest {
    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    void deploy() {
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void messagesOfUnknownEventsCanBeDiscardedWhileMessagesWithoutAReceiverAreParked() {
        lab.channel(
                "unknown",
                "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"onUnknownEvent\": \"discard\"}}",
                "{\"jsonField\": \"type\"}");
        String unknown = lab.publish("unknown", "{\"type\": \"other\", \"auftragId\": \"1\"}");
        String unmatched = lab.publish("unknown", "{\"type\": \"orderCompleted\", \"auftragId\": \"1\"}");
        assertThat(lab.inbox.messageInState(unknown, "DISCARDED").reason()).isEqualTo("NO_EVENT_DEFINITION");
        assertThat(lab.inbox.messageInState(unmatched, "PARKED").reason()).isEqualTo("NO_MATCH");
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void withOnConflictIgnoreAConflictingDuplicateIsAckedCountedAndLogged(String ack) {
        lab.channel(
                ack,
                "{\"ack\": \"%s\", \"deduplication\": {\"key\": \"correlationKey\", \"onConflict\": \"ignore\"}}"
                        .formatted(ack));
        lab.startOrder("order-fulfilment", ack);
        lab.inbox.messageInState(lab.publish(ack, Models.completion(ack, 1)), "DONE");
        try (LogLines log = new LogLines()) {
            String conflict = lab.publish(ack, Models.completion(ack, 2));
            await().untilAsserted(() -> assertThat(lab.inbox.rows("CHANNEL_KEY_ = '" + ack + "'"))
                    .extracting(InboxTable.Row::duplicates)
                    .containsExactly(1));
            lab.server.awaitEmpty(ack + "-sub", Duration.ofSeconds(60));
            assertThat(log.all())
                    .anyMatch(
                            line -> line.startsWith("WARN") && line.contains(conflict) && line.contains("onConflict"));
        }
    }

    @Test
    @Tag("extended")
    void aConsumerPausesAtItsBacklogLimitAndResumesBelowHalfOfIt() {
        lab.server.createTopic("backlog");
        lab.server.createSubscription("backlog-sub", "backlog");
        lab.node.deployEvents(Map.of(
                "b.channel",
                Models.channel("backlog", "backlog-sub", "{}", Lab.FIXED, ", \"consumer\": {\"pauseAtBacklog\": 4}")));
        IntStream.range(0, 5).forEach(i -> lab.publish("backlog", Models.completion("b" + i, 1)));
        await().until(() -> lab.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.state().name().equals("PAUSED") && consumer.isUp()));
        await().until(() -> lab.server.stats("backlog-sub").openStreams() == 0);

        String late = lab.publish("backlog", Models.completion("late", 1));
        await().during(Duration.ofSeconds(3)).until(() -> lab.server.unacked("backlog-sub") == 1);

        // While rows are open, pulling resumes only below half the backlog limit. Pausing delivery keeps the rows open.
        ChannelId channel = new ChannelId("backlog", "");
        lab.node.pubsub.inbox().pause(channel, ChannelPause.Scope.DELIVERY, "erika", "test");
        IntStream.range(0, 5).forEach(i -> lab.startOrder("order-fulfilment", "b" + i));
        await().until(() ->
                lab.inbox.rows("CHANNEL_KEY_ = 'backlog' and STATE_ = 'OPEN'").size() == 5);
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where CORRELATION_KEY_ in ('b0', 'b1', 'b2')");
        await().during(Duration.ofSeconds(3)).until(() -> lab.server.unacked("backlog-sub") == 1);

        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where CORRELATION_KEY_ = 'b3'");
        lab.inbox.messageInState(late, "OPEN");
        lab.node.pubsub.inbox().resume(channel, "erika", null);
        lab.inbox.messageInState(late, "WAITING");
    }
}
