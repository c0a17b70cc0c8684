package io.github.flowablepubsub.delivery;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.InboundEventKeyDetector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A message that arrives before its event is deployed gets its keys before it is delivered, whenever the deployment
 * commits. The channel's key detector runs at each read of the message, and deploys the event before the chosen read.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class LateDefinitionTest {

    private final AtomicInteger readsUntilDeployment = new AtomicInteger();
    private final AtomicInteger readsUntilFailure = new AtomicInteger();
    private final InboundEventKeyDetector<Object> detector = body -> detect();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("detector", detector));

    /** The key of the current test's channel, event and process. */
    private volatile String key = "";

    private int tests;

    @BeforeEach
    void useOwnKey() {
        key = "late" + tests++;
        readsUntilDeployment.set(0);
        readsUntilFailure.set(0);
    }

    @AfterAll
    void close() {
        lab.close();
    }

    static Stream<Arguments> keysAndReads() {
        return Stream.of("payload:auftragId", "attribute:id")
                .flatMap(by -> IntStream.rangeClosed(1, 3).mapToObj(read -> Arguments.of(by, read)));
    }

    @ParameterizedTest
    @MethodSource("keysAndReads")
    void aCopyIsADuplicateIfTheEventIsDeployedDuringTheFirstAttempt(String by, int read) {
        channel("'ack': 'afterStore'", by);
        deployProcess();
        deployEventAfterReads(read);

        String early = publish("4711");
        deployEventAtTheLatestAfterAttempt(1);
        lab.inbox.messageInState(early, "DONE");

        assertThatACopyIsADuplicate();
    }

    @ParameterizedTest
    @MethodSource("keysAndReads")
    void aCopyIsADuplicateIfTheEventIsDeployedDuringALaterAttempt(String by, int read) {
        channel("'ack': 'afterStore'", by);
        String early = lab.inbox.messageInState(publish("4711"), "WAITING").messageId();
        deployEventAfterReads(read);

        deployProcess();
        deployEventAtTheLatestAfterAttempt(2);
        lab.inbox.messageInState(early, "DONE");

        assertThatACopyIsADuplicate();
    }

    @ParameterizedTest
    @MethodSource("keysAndReads")
    void aCopyIsADuplicateIfTheEventIsDeployedDuringADeliveryWithoutABuffer(String by, int read) {
        channel("'ack': 'afterCorrelation'", by);
        deployProcess();
        deployEventAfterReads(read);

        lab.inbox.messageInState(publish("4711"), "DONE");

        assertThatACopyIsADuplicate();
    }

    @Test
    void aCopyThatWasHeldBackBehindItsOriginalIsADuplicate() {
        channel("'order': 'orderingKey'", "payload:auftragId");
        deployProcess();
        lab.inbox.messageInState(publish("4711"), "WAITING");
        assertThat(lab.inbox.messageInState(publish("4711"), "WAITING").reason())
                .isEqualTo("HELD_BACK");
        String next = lab.inbox.messageInState(publish("4712"), "WAITING").messageId();

        deployEvent();
        lab.inbox.messageInState(next, "DONE");

        assertThat(lab.tasksOf(key)).isEqualTo(2);
        assertThat(rows()).extracting(InboxTable.Row::state).containsExactly("DONE", "DISCARDED", "DONE");
    }

    @Test
    void aHeldBackMessageSaysThatItsEventWasNotDeployed() {
        channel("'order': 'orderingKey'", "payload:auftragId");
        lab.inbox.messageInState(publish("4711"), "WAITING");

        long heldBack = lab.inbox.messageInState(publish("4712"), "WAITING").id();

        assertThat(lab.node.pubsub.inbox().explain(heldBack))
                .contains("Last error: Its event was not deployed when it arrived.");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBeanThatFailsOnceAfterTheDeploymentDoesNotCostTheMessageItsDeduplicationKey(int read) {
        channel("'ack': 'afterStore'", "payload:auftragId");
        deployProcess();
        String early = lab.inbox.messageInState(publish("4711"), "WAITING").messageId();
        readsUntilFailure.set(read);

        lab.node.deployEvents(Map.of(key + ".event", Models.event(key)));
        eventually("the attempt", () -> Set.of("DONE", "PARKED")
                .contains(rows().get(0).state()));
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        rows().stream()
                .filter(row -> row.state().equals("PARKED"))
                .forEach(row -> inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator"));
        lab.inbox.messageInState(early, "DONE");

        assertThat(readsUntilFailure).hasValueLessThanOrEqualTo(0);
        assertThatACopyIsADuplicate();
    }

    @Test
    void theUpgradePagesStatementGivesKeysToTheHeldBackRowsOfAnEarlierBuild() {
        channel("'order': 'orderingKey'", "payload:auftragId");
        deployProcess();
        lab.inbox.messageInState(publish("4711"), "WAITING");
        lab.inbox.messageInState(publish("4711"), "WAITING");
        String next = lab.inbox.messageInState(publish("4712"), "WAITING").messageId();
        lab.inbox.sql("update FLW_PUBSUB_INBOX set LAST_ERROR_ = null where REASON_ = 'HELD_BACK'");

        lab.inbox.sql(Manual.block("compatibility/upgrading-earlier-builds.md", "sql: read keys again"));
        deployEvent();
        lab.inbox.messageInState(next, "DONE");

        assertThat(lab.tasksOf(key)).isEqualTo(2);
    }

    private String detect() {
        if (readsUntilDeployment.decrementAndGet() == 0) {
            CompletableFuture.runAsync(this::deployEvent).join(); // outside the delivery's transaction
        }
        boolean deployed = lab.database.count("FLW_EVENT_DEFINITION", "KEY_ = '" + key + "'") > 0;
        if (deployed && readsUntilFailure.decrementAndGet() == 0) {
            throw new IllegalStateException("The detector fails once");
        }
        return key;
    }

    private void deployEventAfterReads(int reads) {
        readsUntilDeployment.set(reads + 1);
    }

    /** Deploys the event if the attempt has ended before the chosen read. */
    private void deployEventAtTheLatestAfterAttempt(int attempt) {
        eventually("attempt " + attempt, () -> rows().stream().anyMatch(row -> row.attempts() >= attempt));
        if (readsUntilDeployment.getAndSet(0) > 0) {
            deployEvent();
        }
    }

    private void channel(String option, String deduplicationKey) {
        String policy = "{" + option + ", 'deduplication': {'key': '" + deduplicationKey + "'}}";
        lab.channel(key, policy.replace('\'', '"'), "{\"delegateExpression\": \"${detector}\"}");
    }

    private void deployProcess() {
        String start = "<startEvent id=\"start\"><extensionElements><flowable:eventType>" + key
                + "</flowable:eventType></extensionElements></startEvent>";
        lab.node.deployProcess(Models.definitions(key, start + Models.flow("start", "bill") + Models.userTask("bill")));
    }

    /** The event has a header field, which deduplication compares as part of the message's content. */
    private void deployEvent() {
        String definition =
                """
                {"key": "%s", "payload": [
                   {"name": "auftragId", "type": "string", "correlationParameter": true},
                   {"name": "source", "type": "string", "header": true}]}
                """
                        .formatted(key);
        lab.node.deployEvents(Map.of(key + ".event", definition));
    }

    private String publish(String order) {
        return lab.server.publish(
                key,
                ByteString.copyFromUtf8("{\"auftragId\": \"" + order + "\"}"),
                Map.of("id", order, "source", "shop"),
                "customer-1");
    }

    private void assertThatACopyIsADuplicate() {
        assertThat(rows()).extracting(InboxTable.Row::correlationKey).containsExactly("4711");

        publish("4711");
        eventually("the copy is acked", () -> lab.server.stats(key + "-sub").unacked() == 0);

        assertThat(rows()).extracting(InboxTable.Row::state).containsExactly("DONE");
        assertThat(lab.tasksOf(key)).isOne();
    }

    private List<InboxTable.Row> rows() {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + key + "'");
    }
}
