package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** {@code deduplication.key}: a publisher that sends a message again, with a new Pub/Sub id, moves nothing twice. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safe-before-ack")
class DedupKeyTest {

    private static final String EVENT =
            """
            {"key": "begonnen", "payload": [
               {"name": "auftragId", "type": "string", "correlationParameter": true},
               {"name": "ereignisId", "type": "string"}]}
            """;

    private static final ByteString THIN = ByteString.copyFromUtf8("{\"auftragId\": \"h1\"}");

    private final Lab lab = Lab.start(TestDatabase.POSTGRES);

    @BeforeAll
    void start() {
        lab.node.deployEvents(Map.of("begonnen.event", EVENT));
        thinMessages();
        channel(
                "eilig",
                """
                {"deduplication": {"key": "payload:ereignisId"}, "buffer": {"timeToLive": "PT0S"},
                 "parking": {"onNoMatch": "discard"}}""");
        channel("attribut", "{\"deduplication\": {\"key\": \"attribute:ereignis\"}}");
        channel("direkt", "{\"ack\": \"afterCorrelation\", \"deduplication\": {\"key\": \"payload:ereignisId\"}}");
        lab.node.deployProcess(Models.chain(
                "zweimal",
                Models.catchEvent("eins", "begonnen"),
                Models.userTask("t1"),
                Models.catchEvent("zwei", "begonnen"),
                Models.userTask("t2")));
        lab.node.deployProcess(
                Models.chain("einmal", Models.catchEvent("warten", "begonnen"), Models.userTask("danach")));
    }

    private void thinMessages() {
        for (String event : List.of("gemeldet", "geprueft")) {
            lab.node.deployEvents(Map.of(
                    event + ".event",
                    """
                    {"key": "%s", "payload": [
                       {"name": "auftragId", "type": "string", "correlationParameter": true},
                       {"name": "stufe", "type": "string", "header": true}]}
                    """
                            .formatted(event)));
        }
        lab.server.createTopic("duenn");
        lab.server.createSubscription("duenn-sub", "duenn");
        lab.node.deployEvents(Map.of(
                "duenn.channel",
                Models.channel(
                        "duenn",
                        "duenn-sub",
                        "{\"deduplication\": {\"key\": \"attribute:auftrag\"}}",
                        "null",
                        ", \"eventKeyAttribute\": \"typ\"")));
    }

    private void channel(String key, String policy) {
        lab.channel(key, policy, "{\"jsonField\": \"typ\"}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private String publish(String channel, String order, String id, String text) {
        return lab.publish(
                channel,
                "{\"typ\": \"begonnen\", \"auftragId\": \"%s\", \"ereignisId\": \"%s\", \"text\": \"%s\"}"
                        .formatted(order, id, text));
    }

    private InboxTable.Row row(String messageId) {
        return lab.inbox.rows("MESSAGE_ID_ = '" + messageId + "'").get(0);
    }

    private List<InboxTable.Row> rows(String order) {
        return lab.inbox.rows("CORRELATION_KEY_ = '" + order + "'");
    }

    private void acked(String channel) {
        lab.server.awaitEmpty(channel + "-sub", Duration.ofSeconds(60));
    }

    @Test
    void anUnreadableMessageTakesNoKeyFromItsAttribute() {
        Map<String, String> attributes = Map.of("ereignis", "A1");
        for (String body : List.of("kaputt", "kaputt", "anders kaputt")) {
            String id = lab.publish("attribut", ByteString.copyFromUtf8(body), attributes);
            assertThat(lab.inbox.messageInState(id, "PARKED").reason()).isEqualTo("UNREADABLE");
        }
    }

    /** The body alone does not say what a message is: its event and the header payload do, a trace context does not. */
    @Test
    void anotherEventOrHeaderPayloadWithTheSameKeyAndBodyIsNoDuplicate() {
        Map<String, String> first = Map.of("typ", "gemeldet", "auftrag", "h1", "stufe", "1");
        String id = lab.publish("duenn", THIN, first);
        lab.inbox.messageInState(id, "WAITING");
        Map<String, String> traced = new HashMap<>(first);
        traced.put("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        lab.publish("duenn", THIN, traced);
        Lab.eventually("the same one again", () -> row(id).duplicates() == 1);
        String level = lab.publish("duenn", THIN, Map.of("typ", "gemeldet", "auftrag", "h1", "stufe", "2"));
        assertThat(lab.inbox.messageInState(level, "PARKED").error()).endsWith("but another header payload");
        String event = lab.publish("duenn", THIN, Map.of("typ", "geprueft", "auftrag", "h1", "stufe", "1"));
        assertThat(lab.inbox.messageInState(event, "PARKED").error()).endsWith("but another event");
        lab.publish("duenn", THIN, Map.of("typ", "geprueft", "auftrag", "h1", "stufe", "1"));
        Lab.eventually("a conflict is parked once", () -> row(event).duplicates() == 1);
    }

    @Test
    void whatWasDiscardedAsNobodyWaitedHasANewChance() {
        String early = publish("eilig", "v1", "V1", "");
        lab.inbox.messageInState(early, "DISCARDED");
        String instance = lab.startOrder("einmal", "v1");
        String again = publish("eilig", "v1", "V1", "");
        lab.inbox.messageInState(again, "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        publish("eilig", "v1", "V1", "");
        Lab.eventually("now it is a duplicate", () -> row(again).duplicates() == 1);
    }

    /** With ack after correlation what would be parked goes back to Pub/Sub; what is the same is acked. */
    @Test
    void afterCorrelationADuplicateIsAckedAndAConflictIsNot() {
        lab.startOrder("zweimal", "d1");
        String first = publish("direkt", "d1", "E9", "");
        lab.inbox.messageInState(first, "DONE");
        publish("direkt", "d1", "E9", "");
        acked("direkt");
        assertThat(rows("d1")).hasSize(1);
        long nacks = lab.server.stats("direkt-sub").nacks();
        publish("direkt", "d1", "E9", "anders");
        Lab.eventually("nacked", () -> lab.server.stats("direkt-sub").nacks() > nacks);
        assertThat(rows("d1")).hasSize(1);
    }
}
