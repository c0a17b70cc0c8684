package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the advice that operators see for a conflicting duplicate (same deduplication key, different body). Each test
 * follows the advice, and checks how often the process books the payment.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConflictAdviceTest {

    private static final ChannelId PAYMENTS = new ChannelId("paid", "");
    private static final ChannelId RELEASES = new ChannelId("released", "");
    private static final String KEEP_ONE_COPY = "check that the right copy can still be delivered."
            + " Only then discard any other undelivered copy."
            + " After that, retry the right copy";

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = execution -> bookings.add(execution.getVariable("orderId", String.class));
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("book", book));
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();

    private int tests;
    private String order = "";

    @BeforeAll
    void deploy() {
        deployChannel(PAYMENTS, true, "");
        String correlation = "<flowable:eventCorrelationParameter name='orderId' value='${orderId}'/>";
        // The process waits again, so that a surplus delivery shows as a second booking.
        lab.node.deployProcess(Models.chain(
                "billing",
                waitFor("first", "paid", correlation),
                Models.service("book", "book"),
                waitFor("second", "paid", correlation),
                Models.service("bookAgain", "book")));
        deployChannel(RELEASES, false, ", \"cardinality\": \"all\"");
        lab.node.deployProcess(
                Models.chain("shipping", waitFor("wait", "released", ""), Models.service("ship", "book")));
    }

    @BeforeEach
    void nextOrder() {
        order = "A-" + ++tests;
        bookings.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aCopyOfADeliveredPaymentIsNotBookedAgain() {
        start("billing", order);
        long first = publish(PAYMENTS, order, "first", "DONE");
        long copy = publish(PAYMENTS, order, "second", "PARKED");

        followAdvice(copy, first, copy);

        assertThat(bookings).containsExactly(order);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WAITING", "PARKED", "DISCARDED"})
    void followingTheAdviceBooksAPaymentResentWithTheRightOrderIdOnce_ifTheTypoWasUndelivered(MessageState state) {
        start("billing", order);
        long mistyped = leave(publish(PAYMENTS, "mistyped-" + order, "first", "WAITING"), state);
        long corrected = publish(PAYMENTS, order, "second", "PARKED");

        followAdvice(corrected, corrected, mistyped);

        assertThat(bookings).containsExactly(order);
    }

    @Test
    void followingTheAdviceBooksAPaymentResentWithTheRightOrderIdOnce_ifTheTypoHitAnotherOrder() {
        start("billing", order);
        start("billing", "stranger");
        long mistyped = publish(PAYMENTS, "stranger", "first", "DONE");
        long corrected = publish(PAYMENTS, order, "second", "PARKED");

        followAdvice(corrected, corrected, mistyped);

        assertThat(bookings).containsExactly("stranger", order);
    }

    @Test
    void followingTheAdviceDeliversAParkedOriginalOnce_ifItsDuplicateIsWrong() {
        long first = leave(publish(PAYMENTS, order, "first", "WAITING"), MessageState.PARKED);
        long wrong = publish(PAYMENTS, order, "second", "PARKED");
        start("billing", order);

        followAdvice(wrong, first, wrong);

        assertThat(bookings).containsExactly(order);
    }

    @Test
    void aCorrectedEarlyPaymentIsBookedOnce_ifItsOrderStartsBetweenTheTwoAdvisedSteps() {
        long wrong = publish(PAYMENTS, order, "first", "WAITING");
        long corrected = publish(PAYMENTS, order, "second", "PARKED");
        String advice = advice(corrected);
        assertThat(advice).contains("discard any other", "retry the right copy");

        if (advice.indexOf("discard any other") < advice.indexOf("retry the right copy")) {
            leave(wrong, MessageState.DISCARDED);
            start("billing", order);
            inbox.retry(message(corrected).seen(), "erika");
        } else {
            // The wrong copy is older, so it is delivered before the operator can discard it.
            inbox.retry(message(corrected).seen(), "erika");
            start("billing", order);
        }
        lab.inbox.messageInState(message(corrected).messageId(), "DONE");

        assertThat(bookings).containsExactly(order);
    }

    @Test
    void theRealPaymentIsBookedOnce_ifAnEnteredCopyWithAnotherReferenceIsParked() {
        String instance = start("billing", order);
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        byte[] guessed = body(order, "entered").replace("R-", "guessed-").getBytes(UTF_8);
        inbox.enter(PAYMENTS, "phoned", guessed, Map.of(), "erika", "by phone");
        lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "to be started again");
        inbox.resume(PAYMENTS, "erika", "done");
        long entry = lab.inbox
                .messageInState(InboxMessage.ENTERED + "phoned", "WAITING")
                .id();
        leave(entry, MessageState.PARKED);
        long real = publish(PAYMENTS, order, "real", "WAITING");

        assertThat(inbox.diagnose(real).orElseThrow().nextStep())
                .contains(
                        "neither was delivered, first discard the entered message",
                        "edit this one if it is wrong",
                        "Its time to live ends");
        leave(entry, MessageState.DISCARDED);
        byte[] corrected = body(order, "corrected").getBytes(UTF_8);
        Lab.eventually(
                "the edit is accepted",
                () -> inbox.editAndRetry(message(real).seen(), corrected, Map.of(), "erika", "wrong note")
                        instanceof RepairResult.Done);
        start("billing", order);
        lab.inbox.messageInState(message(real).messageId(), "DONE");

        assertThat(bookings).containsExactly(order);
    }

    @Test
    void theRealPaymentIsBookedOnce_ifTheManuallyEnteredCopyWasNotDelivered() {
        String instance = start("billing", order);
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        long entry = leave(enter(PAYMENTS, instance, "OPEN"), MessageState.PARKED);
        inbox.resume(PAYMENTS, "erika", "done");
        long real = publish(PAYMENTS, order, "real", "PARKED");

        followAdvice(real, real, entry);

        assertThat(bookings).containsExactly(order);
    }

    @Test
    void twoPaymentsWithTheSameDeduplicationKeyAreBothBookedIfTheSecondIsRetriedAsAdvised() {
        start("billing", order);
        publish(PAYMENTS, order, "first instalment", "DONE");
        long second = publish(PAYMENTS, order, "second instalment", "PARKED");

        assertThat(advice(second)).contains("separate events, discard neither, and retry this one");
        retry(second);

        assertThat(bookings).containsExactly(order, order);
    }

    @Test
    void retryingAKeylessBroadcastReachesTheInstancesThatItsManuallyEnteredCopyMissed() {
        List<String> orders = List.of("B-1", "B-2", "B-3", "B-4", "B-5");
        List<String> instances =
                orders.stream().map(each -> start("shipping", each)).toList();
        enter(RELEASES, instances.get(0), "DONE");
        long real = publish(RELEASES, order, "real", "PARKED");
        assertThat(bookings).containsExactly("B-1");

        assertThat(advice(real))
                .startsWith("If the messages report separate events, discard neither")
                .contains("only if no listener still needs it. If a listener needs it, " + KEEP_ONE_COPY)
                .contains("reaches only one listener");
        assertThat(List.of(advice(real), Reason.advice(message(real).reason())))
                .as("the advice in the console, and in the log and the Admin UI")
                .allMatch(text -> text.contains("all waiting listeners, even one that has already received a copy"));
        retry(real);

        assertThat(bookings).containsExactlyInAnyOrderElementsOf(orders);
    }

    /**
     * Retries or discards the two conflicting messages as the advice tells an operator to. If you reword the advice,
     * check that this method still follows it.
     */
    private void followAdvice(long conflict, long right, long other) {
        assertThat(advice(conflict))
                .startsWith("If the messages report separate events")
                .contains("If they report the same event and a copy was delivered to the right instance")
                .contains(
                        "discard this one.",
                        "an instance still needs it, now or later, or should be started by it, " + KEEP_ONE_COPY,
                        "unless a copy has meanwhile reached the right instance");
        List<InboxMessage> copies = List.of(message(right), message(other));
        if (copies.stream()
                .anyMatch(copy -> copy.state() == MessageState.DONE && order.equals(copy.correlationKey()))) {
            leave(conflict, MessageState.DISCARDED);
        } else {
            if (!message(other).state().successors().isEmpty()) {
                leave(other, MessageState.DISCARDED);
            }
            retry(right);
        }
        assertThat(Stream.of(right, other).map(row -> message(row).state()))
                .as("no copy can be booked later")
                .isSubsetOf(MessageState.DONE, MessageState.DISCARDED);
    }

    private String advice(long row) {
        assertThat(message(row).reason()).isEqualTo("DUPLICATE_CONFLICT");
        return inbox.diagnose(row).orElseThrow().nextStep();
    }

    private void retry(long row) {
        assertThat(inbox.retry(message(row).seen(), "erika")).isInstanceOf(RepairResult.Done.class);
        lab.inbox.messageInState(message(row).messageId(), "DONE");
    }

    /**
     * Parks or discards a message as needed to reach the given state. Tries again if the relay has changed the row
     * meanwhile.
     */
    private long leave(long row, MessageState state) {
        Lab.eventually("the message is " + state, () -> {
            if (state == MessageState.PARKED) {
                inbox.park(message(row).seen(), "erika", "doubtful");
            } else if (state == MessageState.DISCARDED) {
                inbox.discard(message(row).seen(), "erika", "wrong");
            }
            return message(row).state() == state;
        });
        return row;
    }

    private InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    private String start(String process, String orderId) {
        return lab.startProcess(process, Map.of("orderId", orderId));
    }

    private long publish(ChannelId channel, String orderId, String note, String state) {
        return lab.inbox
                .messageInState(lab.publish(channel.key(), body(orderId, note)), state)
                .id();
    }

    private long enter(ChannelId channel, String instance, String state) {
        String wait = inbox.search(instance).waiting().get(0).subscription();
        String id = inbox.draft(instance, wait, channel, Map.of()).orElseThrow().id();
        assertThat(inbox.enter(channel, id, body(order, "entered").getBytes(UTF_8), Map.of(), "erika", "by phone"))
                .isInstanceOf(RepairResult.Done.class);
        return lab.inbox.messageInState(InboxMessage.ENTERED + id, state).id();
    }

    /**
     * Returns a message body. All messages of one test have the same {@code reference}, which is the deduplication key.
     */
    private String body(String orderId, String note) {
        return "{\"orderId\": \"%s\", \"reference\": \"R-%s\", \"note\": \"%s\"}".formatted(orderId, tests, note);
    }

    private void deployChannel(ChannelId channel, boolean correlated, String morePolicy) {
        String key = channel.key();
        lab.node.deployEvents(Map.of(
                key + ".event",
                """
                {"key": "%s", "payload": [{"name": "orderId", "type": "string", "correlationParameter": %s},
                  {"name": "reference", "type": "string"}]}
                """
                        .formatted(key, correlated)));
        lab.channel(
                key,
                "{\"deduplication\": {\"key\": \"payload:reference\"}" + morePolicy + "}",
                "{\"fixedValue\": \"" + key + "\"}");
        Lab.eventually("deployed", () -> inbox.inboundChannels().contains(channel));
    }

    private static String waitFor(String id, String event, String correlation) {
        return """
                <receiveTask id="%s"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>%s
                </extensionElements></receiveTask>
                """
                .formatted(id, event, correlation);
    }
}
