package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks what operators see of a channel with a look-up, and what they can do there. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LookupOperationsTest {

    private final List<String> billed = new CopyOnWriteArrayList<>();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("lookup", lookup(), "bill", bill()));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private final PubSubInboxService operator = lab.node.pubsub.inbox();

    LookupOperationsTest() {
        channel("slow", "{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H'}, 'buffer': {'alarmAfter': 'PT0S'}}");
        channel("fast", "{'retry': {'initialDelay': 'PT0.01S', 'maxDelay': 'PT0.01S'}}");
        channel("unbuffered", "{'buffer': {'timeToLive': 'PT0S'}}");
        lab.node.deployProcess(Models.chain("order", "<receiveTask id=\"wait\"/>", Models.service("bill", "bill")));
    }

    private ReceiverLookup lookup() {
        return message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("auftragId"), true)
                        .activityId("wait")
                        .singleResult())
                .map(waiting ->
                        Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
    }

    private JavaDelegate bill() {
        return execution -> {
            if (execution.getProcessInstanceBusinessKey().equals("failing")) {
                throw new IllegalStateException("Billing is down");
            }
            billed.add(execution.getProcessInstanceBusinessKey());
        };
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aWaitingMessageNamesItsNextOffer_andARetryOffersItAtOnce() {
        Row row = lab.complete("slow", "retried", "WAITING");
        start("retried");

        assertThat(advice(row))
                .contains("look-up is asked again at " + stored(row).nextAttempt(), "at once if you retry")
                .doesNotContain("as soon as");
        operator.retry(stored(row).seen(), "operator");

        lab.done(row);
        assertThat(billed).containsOnlyOnce("retried");
    }

    @Test
    void anExpiredMessageSaysOnlyWhatIsKnown_andItsDeadLetterJobRetriesIt() {
        Row row = lab.complete("unbuffered", "expired", "PARKED");

        assertThat(row.error())
                .contains("No process instance has expired as business key", "Only the look-up")
                .doesNotContain("none waits");
        assertThat(advice(row)).contains("look-up found no receiver").doesNotContain("Nobody waited");

        start("expired");
        var jobs = lab.node.engine.getManagementService();
        jobs.moveDeadLetterJobToExecutableJob(stored(row).jobId(), 1);
        lab.done(row);
        assertThat(billed).containsOnlyOnce("expired");
    }

    @Test
    void aDeliveredMessageIsFoundWithItsInstance_andNoStartEventIsSaidToHaveTakenIt() {
        lab.node.deployProcess(Models.definitions(
                "audit",
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>orderCompleted</flowable:eventType>"
                        + "</extensionElements></startEvent>"));
        String instance = start("found");

        Row row = lab.complete("slow", "found", "DONE");

        assertThat(advice(row)).doesNotContain("starts");
        for (String search : List.of(instance, "found")) {
            assertThat(operator.search(search).entries())
                    .filteredOn(Timeline.Delivered.class::isInstance)
                    .extracting("row", "instance")
                    .containsExactly(tuple(row.id(), instance));
        }
    }

    @Test
    void aPreviewLeavesTheReceiverToTheLookup_andTheEditIsDelivered() {
        Row row = lab.complete("slow", "mistyped", "WAITING");
        start("edited");

        EditPreview edit = operator.preview(row.id(), body("edited"), Map.of()).orElseThrow();
        EditPreview fresh = operator.preview(new ChannelId("slow", ""), "{}".getBytes(UTF_8), Map.of());

        assertThat(edit.problem()).isNull();
        assertThat(edit.events()).singleElement().matches(EditPreview.Event::byLookup);
        assertThat(fresh.problem()).as("the look-up may not need the key").isNull();
        operator.editAndRetry(stored(row).seen(), body("edited"), Map.of(), "operator", "typo");
        lab.done(row);
        assertThat(billed).containsOnlyOnce("edited");
    }

    @Test
    void enteringAMessageIsRefusedWithTheRealCause() {
        start("entered");

        RepairResult result =
                operator.enter(new ChannelId("slow", ""), "a1", body("entered"), Map.of(), "operator", "by phone");

        assertThat(result).isInstanceOf(RepairResult.Refused.class);
        assertThat(result.toString()).contains("Only the look-up").doesNotContain("No instance waits");
    }

    @Test
    void offersBetweenReadingAndActingDoNotMakeTheActionFail() {
        InboxMessage discarded = seenBeforeFurtherOffers("unwanted");
        InboxMessage edited = seenBeforeFurtherOffers("wrong");
        start("right");

        assertThat(operator.discard(discarded.seen(), "operator", "a test order"))
                .isEqualTo(new RepairResult.Done(discarded.id(), MessageState.DISCARDED));
        assertThat(operator.editAndRetry(edited.seen(), body("right"), Map.of(), "operator", "typo"))
                .isInstanceOf(RepairResult.Done.class);

        lab.inbox.messageInState(edited.messageId(), "DONE");
        assertThat(billed).containsOnlyOnce("right");
    }

    @Test
    void anotherOperatorsEditStillMakesTheActionFail() {
        InboxMessage seen = seenBeforeFurtherOffers("first");
        operator.editAndRetry(seen.seen(), body("second"), Map.of(), "colleague", "typo");
        eventually("further offers", () -> operator.get(seen.id()).orElseThrow().attempts() > seen.attempts());

        assertThat(operator.discard(seen.seen(), "operator", "unknown order"))
                .isInstanceOf(RepairResult.NotAsSeen.class);
    }

    @Test
    void aFailedStepAfterADeliveryIsListed() {
        lab.node.deployProcess(Models.chain(
                "async",
                "<receiveTask id=\"wait\"/>",
                Models.service("bill", "bill").replace("/>", " flowable:async=\"true\"/>")));
        runtime.startProcessInstanceByKey("async", "failing");

        lab.complete("slow", "failing", "DONE");

        var jobs = lab.node.engine.getManagementService();
        eventually("a failure", () -> jobs.createTimerJobQuery().withException().count() == 1);
        assertThat(operator.failedJobs(10).groups()).hasSize(1);
    }

    private InboxMessage seenBeforeFurtherOffers(String order) {
        Row row = lab.complete("fast", order, "WAITING");
        InboxMessage seen = await().pollInterval(Duration.ofMillis(10))
                .until(() -> stored(row), message -> message.state() == MessageState.WAITING);
        eventually("further offers", () -> stored(row).attempts() > seen.attempts());
        return seen;
    }

    private void channel(String key, String policy) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key, key);
        String lookup = ", 'receiverDelegateExpression': '${lookup}'";
        String file = Models.channel(key, key, policy, Lab.FIXED, lookup).replace('\'', '"');
        lab.node.deployEvents(Map.of(key + ".channel", file));
    }

    private String start(String order) {
        return runtime.startProcessInstanceByKey("order", order).getId();
    }

    private static byte[] body(String order) {
        return Models.completion(order, 1).getBytes(UTF_8);
    }

    private InboxMessage stored(Row row) {
        return operator.get(row.id()).orElseThrow();
    }

    private String advice(Row row) {
        Diagnosis diagnosis = operator.diagnose(row.id()).orElseThrow();
        return diagnosis.cause() + " " + diagnosis.nextStep();
    }
}
