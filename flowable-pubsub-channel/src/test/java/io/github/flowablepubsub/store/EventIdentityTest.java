package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a channel file says what identifies an event. Each delivery starts one booking. */
@Tag("extended")
class EventIdentityTest {
    private static final Lab LAB = Lab.start(TestDatabase.H2);
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** The name of this test's topic and channel. */
    private final String name = "in" + NAMES.incrementAndGet();

    @BeforeAll
    static void deployEvents() {
        List.of("paid", "scanned").forEach(EventIdentityTest::deployEvent);
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void eachEventOfAChannelHasItsOwnKey(String ack) {
        channel("'ack': '" + ack + "', " + key("payload:id") + ", " + ofEvent("scanned", "payload:parcel,status"));

        twice("{'type': 'paid', 'id': '1', 'parcel': 'P', 'status': 'new'}");
        twice("{'type': 'paid', 'id': '2', 'parcel': 'P', 'status': 'new'}");
        twice("{'type': 'scanned', 'id': '1', 'parcel': 'P', 'status': 'new'}");
        twice("{'type': 'scanned', 'id': '1', 'parcel': 'P', 'status': 'out'}");
        twice("{'type': 'scanned', 'id': '1', 'parcel': 'Q', 'status': 'out'}");

        assertBookedWithoutOtherRows(5);
    }

    @Test
    void anEventMaySwitchTheChannelsKeyOff() {
        channel(key("attribute:id") + ", " + ofEvent("scanned", "none"));

        twice("{'type': 'paid'}", Map.of("id", "1"));
        twice("{'type': 'scanned'}", Map.of("id", "1"));

        assertBookedWithoutOtherRows(3);
    }

    @Test
    void anEventsOwnAttributeIsComparedOnlyWithinThatEvent() {
        channel(key("attribute:paymentId") + ", " + ofEvent("scanned", "attribute:scanId"));

        twice("{'type': 'paid'}", Map.of("paymentId", "17"));
        twice("{'type': 'scanned'}", Map.of("scanId", "17"));

        assertBookedWithoutOtherRows(2);
    }

    @Test
    void anEventMayUseItsCloudEventsIdBesideTheChannelsKey() {
        channel(key("payload:id") + ", " + ofEvent("scanned", "auto"));

        twice("{'specversion': '1.0', 'type': 'scanned', 'source': '//dhl', 'id': '1'}");
        twice("{'specversion': '1.0', 'type': 'scanned', 'source': '//ups', 'id': '1'}");

        assertBookedWithoutOtherRows(2);
    }

    @Test
    void aKeyOfSeveralFieldsParksOtherContent_andSurvivesAnotherSequenceOfItsNames() {
        channel(key("payload:parcel,status"));
        publish("{'type': 'scanned', 'parcel': 'P', 'status': 'out'}", Map.of());
        redeploy(key("payload:status, parcel"));

        publish("{'type': 'scanned', 'parcel': 'P', 'status': 'out'}", Map.of());
        assertBookedWithoutOtherRows(1);

        String changed = publish("{'type': 'scanned', 'parcel': 'P', 'status': 'out', 'id': '9'}", Map.of());
        assertThat(LAB.inbox.messageInState(changed, "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void aMessageThatLacksOneOfTheFieldsIsNotDroppedAsAnotherOne() {
        channel("'deduplication': {'key': 'payload:parcel,status', 'onConflict': 'ignore'}");

        publish("{'type': 'scanned', 'status': 'out', 'id': '1'}", Map.of());
        publish("{'type': 'scanned', 'status': 'out', 'id': '2'}", Map.of());

        assertBookedWithoutOtherRows(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void theKeyContentDropsEqualBodies_andKeepsThemOutOfTheKeysColumn(String ack) {
        channel("'ack': '" + ack + "', " + key("content"));

        publish("{'type': 'scanned', 'status': 'secret'}", Map.of("traceparent", "1"));
        publish("{'type': 'scanned', 'status': 'secret'}", Map.of("traceparent", "2"));
        twice("{'type': 'scanned', 'status': 'other'}");
        twice("{'type': 'scanned', 'status': 'other'}", Map.of("depot", "a header field"));

        assertBookedWithoutOtherRows(3);
        assertThat(LAB.database.count("FLW_PUBSUB_DEDUP", "DEDUP_KEY_ like '%secret%'"))
                .isZero();
    }

    @Test
    void theKeyContentLastsForTheWindow() {
        channel(key("content"));
        String body = "{'type': 'scanned', 'status': 'out'}";
        Row first = LAB.inbox.messageInState(publish(body, Map.of()), "DONE");

        finishedDaysAgo(first, 6);
        publish(body, Map.of());
        assertBookedWithoutOtherRows(1);

        finishedDaysAgo(first, 8);
        LAB.inbox.messageInState(publish(body, Map.of()), "DONE");
    }

    @Test
    void repeatsThatCameBeforeTheirEventGetItsOwnKey() {
        channel(key("attribute:id") + ", " + ofEvent("late", "payload:parcel,status"));
        for (String status : List.of("new", "new", "out")) {
            String body = "{'type': 'late', 'parcel': 'P', 'status': '" + status + "'}";
            LAB.inbox.messageInState(publish(body, Map.of("id", "1")), "WAITING");
        }

        deployEvent("late");

        assertThat(settledStates()).containsExactlyInAnyOrder("DONE", "DONE", "DISCARDED");
    }

    @Test
    void aCloudEventWithKafkasPrefixIsBookedOnce() {
        channel("");

        twice("{'type': 'paid'}", Map.of("ce_source", "//bank", "ce_id", "1"));
        twice("{'type': 'paid'}", Map.of("ce-source", "//bank", "ce-id", "1"));
        twice("{'type': 'paid'}", Map.of("ce_source", "//bank", "ce_id", "2"));
        twice("{'type': 'paid'}", Map.of("ce_source", "//shop", "ce_id", "1"));

        assertBookedWithoutOtherRows(3);
    }

    private static void deployEvent(String event) {
        String start =
                "<startEvent id='start'><extensionElements><flowable:eventType>%s</flowable:eventType></extensionElements></startEvent>";
        LAB.node.deployProcess(Models.definitions(
                event, start.formatted(event) + Models.flow("start", "book") + Models.userTask("book")));
        String file =
                """
                {"key": "%s", "payload": [{"name": "id", "type": "string"}, {"name": "parcel", "type": "string"},
                  {"name": "status", "type": "string"}, {"name": "depot", "type": "string", "header": true}]}""";
        LAB.node.deployEvents(Map.of(event + ".event", file.formatted(event)));
    }

    private static String key(String key) {
        return "'deduplication': {'key': '" + key + "'}";
    }

    private static String ofEvent(String event, String key) {
        return "'events': {'" + event + "': {" + key(key) + "}}";
    }

    private void channel(String policy) {
        LAB.channel(name, json("{" + policy + "}"), json("{'jsonField': 'type'}"));
    }

    private void redeploy(String policy) {
        String file = Models.channel(name, name + "-sub", json("{" + policy + "}"), json("{'jsonField': 'type'}"), "");
        LAB.node.redeployEvents(Map.of(name + ".channel", file));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private void twice(String body) {
        twice(body, Map.of());
    }

    private void twice(String body, Map<String, String> attributes) {
        publish(body, attributes);
        publish(body, attributes);
    }

    /** Publishes a message, and waits until the channel has acked it. */
    private String publish(String body, Map<String, String> attributes) {
        String id = LAB.server.publish(name, json(body), attributes);
        eventually("acked", () -> LAB.server.stats(name + "-sub").unacked() == 0);
        return id;
    }

    private static void finishedDaysAgo(Row row, int days) {
        String time = "current_timestamp - interval '" + days + "' day";
        LAB.database.update("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = %s, FINISHED_AT_ = %s where ID_ = %d"
                .formatted(time, time, row.id()));
    }

    private List<String> settledStates() {
        String rows = "CHANNEL_KEY_ = '" + name + "'";
        eventually("settled", () -> LAB.inbox
                .rows(rows + " and STATE_ in ('OPEN', 'WAITING')")
                .isEmpty());
        return LAB.inbox.rows(rows).stream().map(Row::state).toList();
    }

    private void assertBookedWithoutOtherRows(int bookings) {
        assertThat(settledStates()).hasSize(bookings).containsOnly("DONE");
        String started = "PROC_INST_ID_ in (select INSTANCE_ID_ from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = '%s')";
        assertThat(LAB.database.count("ACT_RU_TASK", started.formatted(name))).isEqualTo(bookings);
    }
}
