package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests messages that are held back behind a failing message, and so have no next attempt time. They must still be
 * delivered once the failing message is delivered, discarded, parked or deleted.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BehindBackoffContract {

    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final List<String> billed = new CopyOnWriteArrayList<>();
    private final Map<String, Runnable> steps = new ConcurrentHashMap<>();
    private final Lab lab;

    BehindBackoffContract(TestDatabase kind) {
        JavaDelegate billing = execution -> {
            String message = execution.getVariable("auftragId") + "/" + execution.getVariable("completedItems");
            if (failing.contains(message)) {
                throw new IllegalStateException("Billing is down");
            }
            steps.getOrDefault(message, () -> {}).run();
            billed.add(message);
        };
        lab = Lab.start(kind, Map.of("billing", billing));
    }

    @BeforeAll
    void deploy() {
        lab.channel(
                "orders",
                """
                {"retry": {"initialDelay": "PT1H", "maxDelay": "PT1H"}, "buffer": {"timeToLive": "PT1H"}}
                """);
        lab.node.deployProcess(Models.definitions(
                "order",
                "<startEvent id=\"start\"/>" + Models.catchEvent("wait") + Models.service("bill", "billing")
                        + Models.flow("start", "wait") + Models.flow("wait", "bill") + Models.flow("bill", "wait")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void heldBackMessagesAreDeliveredInOrderOnceTheFailingMessageSucceeds() {
        List<InboxMessage> messages = failingWithSuccessors("delivered");
        assertThat(inbox().diagnose(messages.get(2).id()).orElseThrow().toString())
                .contains("That is row " + messages.get(0).id());

        failing.remove("delivered/0");
        inbox().retry(messages.get(0).seen(), "operator");

        assertThat(billedUntil(messages.get(2))).containsExactly("delivered/0", "delivered/1", "delivered/2");
    }

    @Test
    void discardingAFailingMessageMakesTheNextMessageDueEvenWhileTheRelayIsStopped() {
        List<InboxMessage> messages = failingWithSuccessors("discarded");
        lab.node.pubsub.stop();
        try {
            inbox().discard(messages.get(0).seen(), "operator", "wrong");
            assertThat(current(messages.get(1)).nextAttempt()).isNotNull();
        } finally {
            lab.node.pubsub.start();
        }
        assertThat(billedUntil(messages.get(2))).containsExactly("discarded/1", "discarded/2");
    }

    @Test
    void heldBackMessagesAreDeliveredOnResumeIfTheChannelWasPausedDuringTheirPredecessorsRetry() {
        List<InboxMessage> messages = failingWithSuccessors("paused");
        ChannelId channel = messages.get(0).channel();
        steps.put(
                "paused/0",
                () -> elsewhere(() -> inbox().pause(channel, ChannelPause.Scope.DELIVERY, "operator", "test")));
        failing.remove("paused/0");

        inbox().retry(messages.get(0).seen(), "operator");
        lab.inbox.messageInState(messages.get(0).messageId(), "DONE");
        try {
            assertThat(current(messages.get(1)).nextAttempt()).isNotNull();
        } finally {
            inbox().resume(channel, "operator", null);
        }

        assertThat(billedUntil(messages.get(2))).containsExactly("paused/0", "paused/1", "paused/2");
    }

    /**
     * The test parks the first message by SQL, so the second message still has no next attempt time when the relay
     * delivers it.
     */
    @Test
    void discardingAParkedMessageDoesNotDisturbTheRunningDeliveryOfTheNextMessage() {
        List<InboxMessage> messages = failingWithSuccessors("running");
        InboxMessage first = messages.get(0);
        steps.put(
                "running/1",
                () -> elsewhere(() -> inbox().discard(current(first).seen(), "operator", "wrong")));

        lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = " + first.id());

        assertThat(billedUntil(messages.get(2))).containsExactly("running/1", "running/2");
        assertThat(current(first).state()).isEqualTo(MessageState.DISCARDED);
    }

    /**
     * Runs an operator's action on another thread, so that the action is outside the transaction of the calling service
     * task.
     */
    private static void elsewhere(Runnable action) {
        CompletableFuture.runAsync(action).join();
    }

    /**
     * A barcode scanner may put a control character before an order id. The resulting order key sorts before all other
     * order keys.
     */
    @ParameterizedTest
    @ValueSource(strings = {"deleted", "\u0002scanned"})
    void heldBackMessagesAreDeliveredAfterTheFailingMessageIsDeletedBySql(String order) {
        List<InboxMessage> messages = failingWithSuccessors(order);

        lab.inbox.sql(
                "delete from FLW_PUBSUB_INBOX where ID_ = " + messages.get(0).id());

        assertThat(billedUntil(messages.get(2))).containsExactly(order + "/1", order + "/2");
    }

    @Test
    void aMessageRetriedBySqlGetsANewTimeToLiveEvenIfAFailingMessageHoldsItBack() {
        List<InboxMessage> messages = failingWithSuccessors("reopened");
        InboxMessage last = messages.get(2);
        lab.inbox.sql("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = timestamp '2020-01-01 00:00:00', ATTEMPTS_ = 0,"
                + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP where ID_ = " + last.id());
        Lab.eventually("no next attempt", () -> current(last).nextAttempt() == null);
        lab.node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .variableValueEquals("auftragId", "reopened")
                .list()
                .forEach(order -> lab.node.engine.getRuntimeService().deleteProcessInstance(order.getId(), "gone"));

        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ORDER_KEY_ = 'reopened' and ID_ <> " + last.id());

        lab.inbox.messageInState(last.messageId(), "WAITING");
        assertThat(current(last).expiresAt()).isAfter(last.now().plus(Duration.ofMinutes(59)));
    }

    /**
     * Publishes three messages for the order, of which the first keeps failing. Returns all three once the other two
     * are held back and have no next attempt time.
     */
    private List<InboxMessage> failingWithSuccessors(String order) {
        failing.add(order + "/0");
        lab.startOrder("order", order);
        List<Long> rows = IntStream.range(0, 3)
                .mapToObj(position ->
                        lab.publish("orders", Models.completion(order.replace("\u0002", "\\u0002"), position)))
                .map(id -> lab.inbox.messageInState(id, "OPEN").id())
                .toList();
        String successors = "ORDER_KEY_ = '" + order + "' and NEXT_ATTEMPT_ is null";
        Lab.eventually("no next attempt", () -> lab.inbox.rows(successors).size() == 2);
        return rows.stream().map(row -> inbox().get(row).orElseThrow()).toList();
    }

    private List<String> billedUntil(InboxMessage last) {
        lab.inbox.messageInState(last.messageId(), "DONE");
        return billed.stream()
                .filter(message -> message.startsWith(last.correlationKey() + "/"))
                .toList();
    }

    private InboxMessage current(InboxMessage message) {
        return inbox().get(message.id()).orElseThrow();
    }

    private PubSubInboxService inbox() {
        return lab.node.pubsub.inbox();
    }
}
