package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A nightly job sends the same CloudEvent each night. Each delivery starts one run. */
@Tag("extended")
class LateRepeatTest {
    private static final Duration NIGHT = Duration.ofDays(1);
    private static final Map<String, String> NIGHTLY = Map.of("ce-source", "//scheduler", "ce-id", "nightly");

    private static final AtomicReference<Instant> TIME = new AtomicReference<>(Instant.EPOCH);
    private static final PubSubServer SERVER = PubSubServer.start(0, TIME::get);
    private static final Database DATABASE = TestDatabase.H2.create();
    private static final Node NODE =
            Node.start(DATABASE, Node.settings(SERVER.endpoint()).setSweepInterval(Duration.ofMillis(200)));
    private static final InboxTable INBOX = new InboxTable(DATABASE);
    private static final PubSubInboxService OPERATOR = NODE.pubsub.inbox();
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** The name of this test's topic, subscription, channel, event and process. */
    private final String name = "job" + NAMES.incrementAndGet();

    /** Begins a minute before a full hour, so that a retry falls into another period of ten minutes. */
    @BeforeEach
    void goBackFourNights() {
        TIME.set(Instant.now()
                .truncatedTo(ChronoUnit.HOURS)
                .minus(NIGHT.multipliedBy(4))
                .minusSeconds(60));
    }

    @AfterAll
    static void close() {
        NODE.close();
        SERVER.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void eachLaterNightIsParked_andARetryRunsIt(String ack) {
        deploy("{'ack': '" + ack + "'}");
        Row first = inState(publish(), "DONE");

        for (int night = 2; night <= 3; night++) {
            pass(NIGHT);
            Row later = inState(publish(), "PARKED");
            assertThat(later.reason()).isEqualTo("DUPLICATE_CONFLICT");
            assertThat(later.error()).contains("row " + first.id(), "retry it", "deduplication.key to none");
            assertThat(OPERATOR.diagnose(later.id()).orElseThrow().copies())
                    .extracting(Diagnosis.Copy::row)
                    .contains(first.id());
            assertThat(runs()).isEqualTo(night - 1);

            OPERATOR.retry(seen(later), "erika");
            inState(later.messageId(), "DONE");
            assertThat(runs()).isEqualTo(night);
        }
    }

    @Test
    void aRedeliveryAndAClientsRetryAreDropped_alsoInALaterNight() {
        deploy("{}");
        for (int night = 1; night <= 2; night++) {
            publish();
            publish();
            pass(Duration.ofMinutes(10));
            publish();
            pass(NIGHT.minusMinutes(10));
        }
        SERVER.redeliver(name);

        assertThat(settledStates()).containsExactly("DONE", "PARKED");
        assertThat(runs()).isOne();
    }

    @Test
    void theKeyNoneRunsEachNight_andANamedKeyDropsLateRepeats() {
        deploy("{'deduplication': {'key': 'none'}}");
        publishOnTwoNights(NIGHTLY);
        assertThat(settledStates()).containsExactly("DONE", "DONE");

        NODE.redeployEvents(channelFile("{'deduplication': {'key': 'attribute:ce-id'}}"));
        publishOnTwoNights(NIGHTLY);
        assertThat(settledStates()).containsExactly("DONE", "DONE", "DONE");
    }

    @Test
    void aSendThatIsRepeatedADayLaterIsDropped_alsoAsACloudEvent() {
        deploy("{}");

        publishOnTwoNights(Map.of("flowable-event-id", "7"));
        publishOnTwoNights(Map.of("flowable-event-id", "8", "ce-source", "//shop", "ce-id", "8"));

        assertThat(settledStates()).containsExactly("DONE", "DONE");
    }

    @Test
    void aLateRepeatThatNobodyWaitsForIsDiscarded() {
        Row late = waitingRepeat();

        INBOX.age(late.messageId(), Duration.ofDays(8));
        INBOX.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '8' day,"
                + " NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - interval '8' day where STATE_ = 'DONE' and CHANNEL_KEY_ = '" + name
                + "'");

        assertThat(inState(late.messageId(), "DISCARDED").error()).contains("resend");
    }

    @Test
    void theRetryOfAWaitingRepeatFindsItsOriginal() {
        Row late = waitingRepeat();

        OPERATOR.retry(seen(late), "erika");

        assertThat(inState(late.messageId(), "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void nightsThatArriveTogetherAreEachKept() {
        deploy("{}");
        ChannelId channel = new ChannelId(name, "");
        eventually("consuming", () -> SERVER.stats(name).openStreams() > 0);
        OPERATOR.pause(channel, ChannelPause.Scope.CONSUMPTION, "erika", "maintenance");
        eventually("paused", () -> SERVER.stats(name).openStreams() == 0);
        for (int night = 1; night <= 3; night++) {
            SERVER.publish(name, "{\"auftragId\": \"1\"}", NIGHTLY);
            pass(NIGHT);
        }

        OPERATOR.resume(channel, "erika", null);

        assertThat(settledStates()).containsExactly("DONE", "PARKED", "PARKED");
    }

    @Test
    void nightsThatCameBeforeTheirEventAreEachKept() {
        deployChannel("{}");
        publishOnTwoNights(NIGHTLY);

        deployProcess();
        deployEvent();

        assertThat(settledStates()).containsExactlyInAnyOrder("DONE", "PARKED");
        OPERATOR.retry(
                seen(INBOX.rows("STATE_ = 'PARKED' and CHANNEL_KEY_ = '" + name + "'")
                        .get(0)),
                "erika");
        assertThat(settledStates()).containsExactly("DONE", "DONE");
    }

    @Test
    void discardingANightLosesNoLaterOne() {
        deployEvent();
        deployChannel("{}");
        OPERATOR.discard(seen(inState(publish(), "WAITING")), "erika", "not tonight");
        deployProcess();

        for (int night = 2; night <= 4; night++) {
            pass(NIGHT);
            OPERATOR.discard(seen(inState(publish(), "PARKED")), "erika", "not tonight");
        }

        assertThat(runs()).isZero();
    }

    private Row waitingRepeat() {
        deployEvent();
        deployChannel("{}");
        NODE.deployProcess(Models.chain(name, Models.catchEvent("wait", name), Models.userTask("run")));
        NODE.engine.getRuntimeService().startProcessInstanceByKey(name, Map.of("auftragId", "1"));
        TIME.set(Instant.now());
        inState(publish(), "DONE");
        pass(Duration.ofMinutes(11));
        return inState(publish(), "WAITING");
    }

    private void deploy(String policy) {
        deployProcess();
        deployEvent();
        deployChannel(policy);
    }

    private void deployProcess() {
        String start = "<startEvent id='start'><extensionElements><flowable:eventType>" + name
                + "</flowable:eventType></extensionElements></startEvent>";
        NODE.deployProcess(Models.definitions(name, start + Models.flow("start", "run") + Models.userTask("run")));
    }

    private void deployEvent() {
        NODE.deployEvents(Map.of(name + ".event", Models.event(name)));
    }

    private void deployChannel(String policy) {
        SERVER.createTopic(name);
        SERVER.createSubscription(name, name);
        NODE.deployEvents(channelFile(policy));
    }

    private Map<String, String> channelFile(String policy) {
        String detection = "{\"fixedValue\": \"" + name + "\"}";
        return Map.of(name + ".channel", Models.channel(name, name, policy.replace('\'', '"'), detection, ""));
    }

    private static void pass(Duration time) {
        TIME.updateAndGet(now -> now.plus(time));
    }

    private void publishOnTwoNights(Map<String, String> attributes) {
        publish(attributes);
        pass(NIGHT);
        publish(attributes);
    }

    private String publish() {
        return publish(NIGHTLY);
    }

    /** Publishes a message, and waits until the channel has acked it. */
    private String publish(Map<String, String> attributes) {
        String id = SERVER.publish(name, "{\"auftragId\": \"1\"}", attributes);
        eventually("acked", () -> SERVER.stats(name).unacked() == 0);
        return id;
    }

    private static Row inState(String messageId, String state) {
        assertThat(INBOX.rows("MESSAGE_ID_ = '" + messageId + "'"))
                .as("the message's row")
                .isNotEmpty();
        return INBOX.messageInState(messageId, state);
    }

    private static InboxMessage.Seen seen(Row row) {
        return OPERATOR.get(row.id()).orElseThrow().seen();
    }

    private List<String> settledStates() {
        String rows = "CHANNEL_KEY_ = '" + name + "'";
        eventually(
                "settled",
                () -> SERVER.stats(name).unacked() == 0
                        && INBOX.rows(rows + " and STATE_ in ('OPEN', 'WAITING')")
                                .isEmpty());
        return INBOX.rows(rows).stream().map(Row::state).toList();
    }

    private long runs() {
        return NODE.engine
                .getTaskService()
                .createTaskQuery()
                .processDefinitionKey(name)
                .count();
    }
}
