package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests how messages without a receiver are buffered, logged and expired. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-message-is-lost")
public class BufferingTest {

    /** Negative, because a time or a message id can contain the digits of any positive number. */
    private static final int BODY_VALUE = -987654321;

    private static final String SHORT = "{\"buffer\": {\"timeToLive\": \"PT1S\"}}";

    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    public void start() {
        lab.channel("long", "{}").channel("short", SHORT);
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    public void stop() {
        lab.close();
    }

    // Regression test for flowable/flowable-engine#4189
    @Test
    public void anEarlyMessageIsDeliveredOnceItsEventSubscriptionIsCommitted() {
        String id = lab.publish("long", Models.completion("4189", 7));
        InboxTable.Row waiting = lab.inbox.messageInState(id, "WAITING");
        assertThat(waiting.reason()).isEqualTo("NO_MATCH");
        assertThat(waiting.attempts()).isEqualTo(1);
        String instance = lab.startOrder("order-fulfilment", "4189");
        assertThat(lab.inbox.messageInState(id, "DONE").attempts()).isEqualTo(2);
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(lab.inbox.count("select count(*) from FLW_PUBSUB_MATCH_KEY where INBOX_ID_ = " + waiting.id()))
                .as("match keys are forgotten")
                .isZero();
    }

    @Test
    public void aBufferedMessageIsLoggedWithoutWaitingForAlarmAfter() {
        // Restart the plugin to reset the log's rate limit, which other tests have partly used up.
        lab.node.pubsub.stop();
        lab.node.pubsub.start();
        try (LogLines lines = new LogLines()) {
            String id = lab.publish("long", Models.completion("nobody", 7));
            Lab.eventually("logged", () -> lines.all().stream()
                    .anyMatch(line -> line.startsWith("INFO Message waits")
                            && line.contains("message " + id)
                            && line.contains("event orderCompleted")
                            && line.contains("key nobody")));
        }
    }

    // Regression test for camunda/camunda#11410, camunda/camunda#2795
    @Test
    public void anExpiredMessageIsParkedNotDropped() {
        long before = System.nanoTime();
        String id = lab.publish("short", Models.completion("11410", 1));
        InboxTable.Row row = lab.inbox.messageInState(id, "PARKED");
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofSeconds(1));
        assertThat(row.reason()).isEqualTo("NO_MATCH");
        assertThat(row.error()).contains("time to live of 1 second");
        String instance = lab.startOrder("order-fulfilment", "11410");
        assertThat(lab.inbox.messageInState(id, "PARKED").attempts()).isEqualTo(row.attempts());
        assertThat(lab.tasks(instance)).as("parked means parked").isZero();
    }

    @Test
    public void tooManyCorrelationParametersParkTheMessageWithAClearError() {
        StringBuilder payload = new StringBuilder();
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < 12; i++) {
            payload.append(i == 0 ? "" : ",")
                    .append("{\"name\": \"p" + i + "\", \"type\": \"string\", \"correlationParameter\": true}");
            body.append(i == 0 ? "" : ",").append("\"p" + i + "\": \"x\"");
        }
        lab.node.deployEvents(Map.of("v.event", "{\"key\": \"many\", \"payload\": [" + payload + "]}"));
        lab.channel("many", "{}", "{\"fixedValue\": \"many\"}");
        InboxTable.Row row = lab.inbox.messageInState(lab.publish("many", "{" + body + "}"), "PARKED");
        assertThat(row.reason()).isEqualTo("UNREADABLE");
        assertThat(row.error()).contains("12 correlation parameters", "at most 10");
        Awaitility.await().until(() -> lab.server.unacked("many-sub") == 0);
    }

    /** {@code policy.buffer.alarmAfter} also applies if the receiver is suspended, but not to held-back messages. */
    @Test
    public void aLongWaitingMessageAlertsOnce_andKeepsWaiting() {
        lab.channel("soon", "{\"buffer\": {\"alarmAfter\": \"PT0.2S\"}}");
        try (LogLines lines = new LogLines()) {
            InboxTable.Row row = alarmed("once", "NO_MATCH");
            String behind = lab.publish("soon", Models.completion("once", 2));
            assertThat(lab.inbox.messageInState(behind, "WAITING").reason()).isEqualTo("HELD_BACK");
            String suspended = lab.startOrder("order-fulfilment", "suspended");
            lab.node.engine.getRuntimeService().suspendProcessInstanceById(suspended);
            alarmed("suspended", "SUSPENDED");
            lab.inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = CURRENT_TIMESTAMP where ID_ = " + row.id());
            Lab.eventually(
                    "another look",
                    () -> lab.inbox.rows("ID_ = " + row.id()).get(0).attempts() > row.attempts());
            assertThat(lab.inbox.rows("ALARMED_AT_ is not null and CHANNEL_KEY_ = 'soon'"))
                    .hasSize(2);
            assertThat(lines.all().stream().filter(line -> line.startsWith("WARN") && line.contains(row.messageId())))
                    .singleElement()
                    .asString()
                    .contains("waiting since", "buffered until", "channel soon", "key once")
                    .doesNotContain(String.valueOf(BODY_VALUE));
        }
    }

    private InboxTable.Row alarmed(String order, String reason) {
        String id = lab.publish("soon", Models.completion(order, BODY_VALUE));
        String alarmed = "STATE_ = 'WAITING' and ALARMED_AT_ is not null and MESSAGE_ID_ = '" + id + "'";
        Lab.eventually("alarm of " + id, () -> lab.inbox.rows(alarmed).size() == 1);
        InboxTable.Row row = lab.inbox.rows(alarmed).get(0);
        assertThat(row.reason()).isEqualTo(reason);
        return row;
    }
}
