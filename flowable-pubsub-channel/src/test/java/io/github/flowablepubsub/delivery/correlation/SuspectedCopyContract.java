package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Models.flow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

/** Resends payments without a deduplication key, follows the advice, and counts the bookings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SuspectedCopyContract {

    private static final String AFTER_CORRELATION = "'ack': 'afterCorrelation'";
    private static final String BY_REFERENCE = "'deduplication': {'key': 'attribute:reference'}";

    enum Receiver {
        LOOP,
        SINGLE_WAIT,
        START,
        UNIQUE_START,
        LOOK_UP,
        BPMN_MESSAGE
    }

    private final Map<String, Order> orders = new ConcurrentHashMap<>();
    private final Lab lab;
    private final PubSubInboxService inbox;
    private final RuntimeService runtime;

    SuspectedCopyContract(TestDatabase kind) {
        JavaDelegate book = step ->
                orders.get(step.getProcessDefinitionId().split(":", -1)[0]).book(step.getVariable("completedItems"));
        ReceiverLookup lookup = message -> {
            Order order = orders.get(String.valueOf(message.fields().get("auftragId")));
            Object amount = message.fields().get("completedItems");
            return order.refused.contains(amount)
                    ? Optional.empty()
                    : Optional.of(Delivery.withoutInstance(() -> order.book(amount)));
        };
        lab = Lab.start(kind, Map.of("book", book, "lookup", lookup));
        inbox = lab.node.pubsub.inbox();
        runtime = lab.node.engine.getRuntimeService();
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({
        "LOOP, afterStore",
        "START, afterStore",
        "LOOK_UP, afterStore",
        "BPMN_MESSAGE, afterStore",
        "LOOP, afterCorrelation",
        "START, afterCorrelation",
        "LOOK_UP, afterCorrelation",
        "BPMN_MESSAGE, afterCorrelation"
    })
    void aResendIsParked_theNextInstalmentPasses_andARetryBooksASecondEqualPayment(Receiver receiver, String ack) {
        Order order = new Order(receiver, "'ack': '" + ack + "'").start();
        Row original = order.pay(30, "DONE");

        Row resend = order.pay(30, "PARKED");
        order.pay(70, "DONE");

        assertThat(order.booked).containsExactly(30, 70);
        assertThat(resend.reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(resend.error()).contains("resend of row " + original.id(), "retry it", "deduplication.key to none");
        Diagnosis page = inbox.diagnose(resend.id()).orElseThrow();
        assertThat(page.copies())
                .extracting(Diagnosis.Copy::row, Diagnosis.Copy::state)
                .containsExactly(tuple(original.id(), MessageState.DONE));
        assertThat(page.cause()).contains("within ten minutes", "deduplication.key to none");
        assertThat(page.nextStep()).contains("Separate events, or still needed: retry this one");
        retry(resend, "DONE");
        assertThat(order.booked).containsExactly(30, 70, 30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void theKeyNoneBooksEqualPayments(String ack) {
        Order order = new Order(Receiver.LOOP, "'ack': '" + ack + "', 'deduplication': {'key': 'none'}").start();

        order.pay(30, "DONE");
        order.pay(30, "DONE");

        assertThat(order.booked).containsExactly(30, 30);
    }

    @Test
    void anEqualBodyIsNoResendWithOtherAttributes_afterTenMinutes_orOnAnotherChannel() {
        Order order = new Order(Receiver.LOOP, "").start();
        Row first = order.pay(30, "DONE");

        order.pay(order.name, 30, Map.of("instalment", "2"), "DONE");
        order.pay(order.addChannel(""), 30, Map.of(), "DONE");
        change(first, "PUBLISHED_AT_ = PUBLISHED_AT_ - interval '11' minute");
        order.pay(30, "DONE");

        assertThat(order.booked).containsExactly(30, 30, 30, 30);
    }

    @Test
    void onlyASuspectedMessageCostsAQueryForItsRelatives() {
        Order order = new Order(Receiver.LOOP, "");
        AtomicInteger queries = new AtomicInteger();
        StatementHook statements = new StatementHook();
        ((AbstractEngineConfiguration) lab.node.engine.getProcessEngineConfiguration())
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(statements);
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> {
            if (sql.contains("'SELF'")
                    && MDC.getCopyOfContextMap() != null
                    && MDC.getCopyOfContextMap().containsValue(order.name)) {
                queries.incrementAndGet();
            }
            return false;
        });

        Row early = order.pay(30, "WAITING");
        order.start();
        await(early, "DONE");
        order.pay(70, "DONE");
        assertThat(queries).hasValue(0);

        order.pay(70, "PARKED");
        statements.end();
        assertThat(queries).hasPositiveValue();
    }

    @Test
    void aMessageThatLacksTheChannelsKeyIsProtectedToo_untilItsEventOptsOut() {
        Order order = new Order(Receiver.LOOP, BY_REFERENCE).start();

        order.pay(30, "DONE");
        assertThat(order.pay(30, "PARKED").error()).contains("none for that event");
        assertThat(order.booked).containsExactly(30);

        order.deployChannel(
                order.name, BY_REFERENCE + ", 'events': {'" + order.name + "': {'deduplication': {'key': 'none'}}}");
        order.pay(30, "DONE");
    }

    @Test
    void theResendOfAnEarlyMessageIsParked() {
        Order order = new Order(Receiver.LOOP, "");
        order.pay(30, "WAITING");
        Row resend = order.pay(30, "WAITING");
        Row next = order.pay(70, "WAITING");

        order.start();

        await(next, "DONE");
        await(resend, "PARKED");
        assertThat(order.booked).containsExactly(30, 70);
    }

    @Test
    void theResendTakesThePlaceOfAnOriginalThatWasDiscarded() {
        Order order = new Order(Receiver.LOOP, "");
        Row original = order.pay(30, "WAITING");
        Row resend = order.pay(30, "WAITING");

        discard(original);
        order.start();

        await(resend, "DONE");
        assertThat(order.booked).containsExactly(30);
    }

    @Test
    void aWaitingResendRaisesTheAlertOnceItsOriginalIsDiscarded() {
        Order order = new Order(Receiver.LOOP, "");
        Row original = order.pay(30, "WAITING");
        expire(original, "PARKED");
        Row resend = order.pay(30, "WAITING");

        discard(original);
        lab.inbox.age(resend.messageId(), Duration.ofDays(2));

        Lab.eventually("its alert", () -> message(resend).alarmedAt() != null);
        expire(resend, "PARKED");
    }

    @Test
    void aParkedOriginalIsDeliveredByItsRetry_althoughItsResendWaits() {
        Order order = new Order(Receiver.LOOP, "");
        Row original = order.pay(30, "WAITING");
        expire(original, "PARKED");
        Row resend = order.pay(30, "WAITING");

        retry(original, "WAITING");
        order.start();

        await(original, "DONE");
        await(resend, "PARKED");
        assertThat(order.booked).containsExactly(30);
    }

    @Test
    void aRepeatedUniqueStartIsDoneWhileItsInstanceRuns_andParkedAfterwards() {
        Order order = new Order(Receiver.UNIQUE_START, "");
        order.pay(30, "DONE");

        assertThat(order.pay(30, "DONE").reason()).isEqualTo("UNIQUE_INSTANCE_EXISTS");
        runtime.deleteProcessInstance(order.instance(), "cancelled");
        order.pay(30, "PARKED");

        assertThat(order.booked).containsExactly(30);
    }

    @Test
    void aResendAfterTheOrderHasEndedRaisesNoAlert_andIsDiscardedEvenIfTheOriginalIsGoneByThen() {
        Order order = new Order(Receiver.SINGLE_WAIT, "").start();
        Row original = order.pay(30, "DONE");
        Row resend = order.pay(30, "WAITING");

        lab.inbox.age(resend.messageId(), Duration.ofDays(2));
        Lab.eventually("its next attempt", () -> message(resend).attempts() > 1);
        assertThat(message(resend).state()).isEqualTo(MessageState.WAITING);
        assertThat(message(resend).alarmedAt()).isNull();
        Diagnosis page = inbox.diagnose(resend.id()).orElseThrow();
        assertThat(page.cause()).contains("resend of row " + original.id());
        assertThat(page.nextStep()).contains("then it is discarded");
        assertThat(page.mayRepeat()).isEqualTo(original.id());
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + original.id());

        assertThat(expire(resend, "DISCARDED").error()).contains("resend of row " + original.id());
        assertThat(order.booked).containsExactly(30);
    }

    @Test
    void ifNobodyEverWaitsTheOriginalIsParked_andItsResendDiscarded() {
        Order order = new Order(Receiver.LOOP, "");
        Row original = order.pay(30, "WAITING");
        Row resend = order.pay(30, "WAITING");

        expire(original, "PARKED");
        Lab.eventually("its attempt", () -> "NO_MATCH".equals(message(resend).reason()));

        expire(resend, "DISCARDED");
    }

    /** Each beat equals the one before, but no client retries for that long. */
    @Test
    void aHeartbeatThatNobodyTakesAnyMoreRaisesTheAlert_andIsNotDiscarded() {
        Order order = new Order(Receiver.LOOK_UP, "");
        Row first = order.pay(30, "DONE");
        order.refused.add(30);
        change(first, "PUBLISHED_AT_ = PUBLISHED_AT_ - interval '6' minute");
        Row second = order.pay(30, "WAITING");
        change(first, "PUBLISHED_AT_ = PUBLISHED_AT_ - interval '6' minute");
        change(second, "PUBLISHED_AT_ = PUBLISHED_AT_ - interval '6' minute");

        Row third = order.pay(30, "WAITING");

        assertThat(inbox.diagnose(second.id()).orElseThrow().cause()).contains("resend");
        assertThat(inbox.diagnose(third.id()).orElseThrow().cause()).doesNotContain("resend");
        lab.inbox.age(third.messageId(), Duration.ofDays(2));
        Lab.eventually("its alert", () -> message(third).alarmedAt() != null);
        expire(third, "PARKED");
    }

    /** Each attempt in the lane reads the resends that wait there, but none of the messages that are held back. */
    @Test
    void moreEqualMessagesThanAClientRetriesAreHeldBack() {
        Order order = new Order(Receiver.SINGLE_WAIT, "").start();
        order.pay(30, "DONE");
        for (int i = 0; i < 60; i++) {
            order.publish(order.name, 30, Map.of());
        }
        lab.server.awaitEmpty(order.name, Duration.ofMinutes(1));

        assertThat(order.pay(30, "WAITING").reason()).isEqualTo("HELD_BACK");
    }

    /** This look-up knows what it has booked, so the resend never finds a receiver. */
    @ParameterizedTest
    @ValueSource(strings = {"correlationKey", "strict"})
    void aWaitingResendDoesNotHoldBackTheNextInstalment(String ordering) {
        Order order = new Order(Receiver.LOOK_UP, "'order': '" + ordering + "'");
        order.pay(30, "DONE");
        order.refused.add(30);
        order.pay(30, "WAITING");

        order.pay(70, "DONE");

        assertThat(order.booked).containsExactly(30, 70);
    }

    @Test
    void aMessageThatWasHeldBackBehindAResendGetsItsOwnAttempt() {
        Order order = new Order(Receiver.SINGLE_WAIT, "");
        order.pay(30, "WAITING");
        order.pay(30, "WAITING");
        Row next = order.pay(70, "WAITING");

        order.start();

        Lab.eventually("its attempt", () -> "NO_MATCH".equals(message(next).reason()));
        assertThat(message(next).nextAttempt())
                .as("its alert")
                .isBefore(message(next).expiresAt());
    }

    @Test
    void aParkedResendHoldsUpNeitherLaterMessagesNorTheDeadline() {
        Order order = new Order(Receiver.LOOP, "'parking': {'laterMessages': 'wait'}");
        String gateway =
                """
                <startEvent id="start"/><eventBasedGateway id="either"/><userTask id="remind"/>
                <intermediateCatchEvent id="deadline">
                  <timerEventDefinition><timeDuration>PT1H</timeDuration></timerEventDefinition>
                </intermediateCatchEvent>
                """;
        order.deploy(gateway
                + order.catchEvent()
                + flow("start", "either")
                + flow("either", "wait")
                + flow("either", "deadline")
                + flow("deadline", "remind")
                + flow("book", "either"));
        order.start().pay(30, "DONE");
        order.pay(30, "PARKED");

        order.pay(70, "DONE");

        var jobs = lab.node.engine.getManagementService();
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(order.instance())
                .singleResult()
                .getId();
        jobs.moveTimerToExecutableJob(timer);
        Lab.eventually("the reminder", () -> lab.tasksOf(order.name) == 1);
    }

    /** The first row is hidden until the second is being delivered, as if another node's commit had been slow. */
    @Test
    void ofTwoCopiesInDifferentLanesThatAreStoredAtTheSameInstantOneIsBooked() {
        Order order = new Order(Receiver.START, "'order': 'none'");
        order.deployChannel(order.name, "'order': 'none', 'parking': {'onArrival': true}");
        Row first = order.pay(30, "PARKED");
        change(first, "STATE_ = 'DISCARDED', REASON_ = null, LAST_ERROR_ = null");
        order.deployChannel(order.name, "'order': 'none'");
        order.step = new CountDownLatch(1);
        try {
            Row second = order.pay(30, "OPEN");
            Lab.eventually("the step", () -> order.booked.size() == 1);

            change(first, "STATE_ = 'OPEN'");

            Lab.eventually(
                    "its attempt",
                    () -> order.booked.size() > 1 || message(first).attempts() > 0);
            order.step.countDown();
            await(second, "DONE");
            assertThat(order.booked).containsExactly(30);
            await(first, "PARKED");
        } finally {
            order.step.countDown();
        }
    }

    @Test
    void ofTwoCopiesInDifferentLanesThatAreCorrelatedAtTheSameInstantOneIsBooked() {
        Order order = new Order(Receiver.START, "'order': 'none', " + AFTER_CORRELATION);
        order.step = new CountDownLatch(1);
        try {
            order.publish(order.name, 30, Map.of());
            Lab.eventually("the step", () -> order.booked.size() == 1);

            String second = order.publish(order.name, 30, Map.of());

            Lab.eventually(
                    "its attempt",
                    () -> order.booked.size() > 1
                            || lab.server.stats(order.name).nacks() > 0);
            order.step.countDown();
            assertThat(order.booked).containsExactly(30);
            lab.inbox.messageInState(second, "PARKED");
        } finally {
            order.step.countDown();
        }
    }

    enum Entry {
        WITHOUT_KEY(""),
        AFTER_CORRELATION(SuspectedCopyContract.AFTER_CORRELATION),
        KEY_NONE("'deduplication': {'key': 'none'}"),
        MADE_UP_REFERENCE(BY_REFERENCE),
        OTHER_CHANNEL(BY_REFERENCE);

        final String policy;

        Entry(String policy) {
            this.policy = policy;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theFirstRealMessageAfterAnEntryIsParked_andLaterInstalmentsPass(Entry entry) {
        Order order = new Order(Receiver.LOOP, entry.policy).start();
        String channel = entry == Entry.OTHER_CHANNEL ? order.addChannel(entry.policy) : order.name;
        long entered = order.enter(31, entry == Entry.OTHER_CHANNEL ? "P-1" : "by phone");

        Row real = order.pay(channel, 30, Map.of("reference", "P-1"), "PARKED");
        order.pay(channel, 70, Map.of("reference", "P-2"), "DONE");

        assertThat(order.booked).containsExactly(31, 70);
        assertThat(real.error()).contains("entered", "row " + entered);
        assertThat(inbox.diagnose(real.id()).orElseThrow().enteredInstead()).isEqualTo(entered);
        retry(real, "DONE");
        assertThat(order.booked).as("as a separate payment").containsExactly(31, 70, 30);
    }

    @Test
    void theNextInstalmentPassesIfItsKeyHasProvedTheRealMessageADuplicate() {
        Order order = new Order(Receiver.LOOP, BY_REFERENCE).start();
        order.enter(30, "P-1");
        order.publish(order.name, 30, Map.of("reference", "P-1"));
        lab.server.awaitEmpty(order.name, Duration.ofMinutes(1));

        order.pay(order.name, 70, Map.of("reference", "P-2"), "DONE");

        assertThat(order.booked).containsExactly(30, 70);
    }

    @Test
    void twoEntriesStopTwoRealMessages_andTheResendOfADiscardedOne() {
        Order order = new Order(Receiver.LOOP, "").start();
        order.enter(30, "first");
        order.enter(40, "second");

        discard(order.pay(30, "PARKED"));
        order.pay(30, "PARKED");
        order.pay(40, "PARKED");
        order.pay(50, "DONE");

        assertThat(order.booked).containsExactly(30, 40, 50);
    }

    @Test
    void aRealMessageThatWaitsAfterAnEntryIsParkedAtTheNextWait() {
        Order order = new Order(Receiver.LOOK_UP, "");
        String byEvent = order.addChannel("");
        order.deploy("<startEvent id='start'/>" + order.catchEvent() + flow("start", "wait") + flow("book", "wait"));
        runtime.startProcessInstanceByKey(order.name, Map.of("auftragId", order.name));
        order.enter(byEvent, 30, "by phone");
        order.refused.add(30);
        Row real = order.pay(30, "WAITING");
        order.pay(byEvent, 70, Map.of(), "DONE");

        order.refused.clear();

        await(real, "PARKED");
        assertThat(order.booked).containsExactly(30, 70);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"auftragId\": \"mistyped\", "})
    void aMessageThatIsEditedAfterItsCorrectedResendIsParked(String wrongKey) {
        Order resent = new Order(Receiver.LOOP, "").start();
        Order other = new Order(Receiver.LOOP, "").start();
        String wrong = "{" + wrongKey + "\"completedItems\": 30}";
        String state = wrongKey.isEmpty() ? "PARKED" : "WAITING";
        Row original = lab.inbox.messageInState(lab.publish(resent.name, wrong), state);
        Row notResent = lab.inbox.messageInState(lab.publish(other.name, wrong), state);
        Row corrected = resent.pay(30, "DONE");

        // An operator does not type the publisher's bytes.
        byte[] typed = (" " + Models.completion(resent.name, 30)).getBytes(UTF_8);
        inbox.editAndRetry(message(original).seen(), typed, Map.of(), "erika", "wrong key");
        inbox.editAndRetry(message(notResent).seen(), other.body(30), Map.of(), "erika", "wrong key");

        assertThat(message(original).state()).isEqualTo(MessageState.PARKED);
        await(notResent, "DONE");
        assertThat(inbox.diagnose(original.id()).orElseThrow().mayRepeat()).isEqualTo(corrected.id());
        assertThat(List.of(resent.booked, other.booked)).containsOnly(List.of(30));
        retry(original, "DONE");
        assertThat(resent.booked).as("as a separate payment").containsExactly(30, 30);
    }

    @Test
    void aLeftoverThatEqualsTheEarlierDeliveryIsDeliveredToAChosenReceiver() {
        Order order = new Order(Receiver.SINGLE_WAIT, "'deduplication': {'key': 'none'}").start();
        order.pay(30, "DONE");
        Row leftover = order.pay(30, "WAITING");
        order.start();
        assertThat(await(leftover, "PARKED").reason()).isEqualTo("LEFTOVER");

        RepairResult result = inbox.deliver(message(leftover).seen(), order.instance(), "erika");

        assertThat(result).isEqualTo(new RepairResult.Done(leftover.id(), MessageState.DONE));
        assertThat(order.booked).containsExactly(30, 30);
    }

    private InboxMessage message(Row row) {
        return inbox.get(row.id()).orElseThrow();
    }

    private Row await(Row row, String state) {
        Lab.eventually(row + " to be " + state, () -> {
            MessageState now = message(row).state();
            return now.name().equals(state) || now.successors().isEmpty();
        });
        Row now = lab.inbox.rows("ID_ = " + row.id()).get(0);
        assertThat(now.state()).as("%s", now).isEqualTo(state);
        return now;
    }

    private void change(Row row, String columns) {
        assertThat(lab.inbox.sql("update FLW_PUBSUB_INBOX set " + columns + " where ID_ = " + row.id()))
                .isOne();
    }

    private Row expire(Row row, String state) {
        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '8' day,"
                + " NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - interval '8' day"
                + " where STATE_ = 'DONE' and CORRELATION_KEY_ = '" + row.correlationKey() + "'");
        lab.inbox.age(row.messageId(), Duration.ofDays(8));
        return await(row, state);
    }

    private void retry(Row row, String state) {
        assertThat(inbox.retry(message(row).seen(), "erika")).isInstanceOf(RepairResult.Done.class);
        await(row, state);
    }

    private void discard(Row row) {
        assertThat(inbox.discard(message(row).seen(), "erika", "a copy")).isInstanceOf(RepairResult.Done.class);
    }

    /** An order with its own event, channel and process, which all have its name. */
    private final class Order {
        final String name = "order" + orders.size();
        final List<Object> booked = new CopyOnWriteArrayList<>();
        final List<Object> refused = new CopyOnWriteArrayList<>();
        volatile CountDownLatch step = new CountDownLatch(0);

        private final Receiver receiver;
        private final AtomicInteger entries = new AtomicInteger();

        Order(Receiver receiver, String policy) {
            this.receiver = receiver;
            orders.put(name, this);
            lab.node.deployEvents(Map.of(name + ".event", Models.EVENT.replace("orderCompleted", name)));
            lab.server.createSubscription(name, lab.server.createTopic(name));
            deployChannel(name, policy);
            String toWait = "<startEvent id='start'/>" + flow("start", "wait");
            String unique = "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId"
                    + "</flowable:startEventCorrelationConfiguration>";
            switch (receiver) {
                case LOOP -> deploy(toWait + catchEvent() + flow("book", "wait"));
                case SINGLE_WAIT -> deploy(toWait + catchEvent());
                case BPMN_MESSAGE ->
                    deploy(toWait + Models.catchMessage("wait") + flow("wait", "book") + flow("book", "wait"));
                case START -> deploy(startEvent(""));
                case UNIQUE_START -> deploy(startEvent(unique));
                case LOOK_UP -> {}
            }
        }

        String catchEvent() {
            return Models.catchEvent("wait").replace("orderCompleted", name) + flow("wait", "book");
        }

        private String startEvent(String more) {
            String start =
                    """
                    <startEvent id="start"><extensionElements>
                      <flowable:eventType>%s</flowable:eventType>%s
                      <flowable:eventOutParameter source="completedItems" target="completedItems"/>
                    </extensionElements></startEvent>
                    """;
            return start.formatted(name, more) + Models.userTask("ship") + flow("start", "book") + flow("book", "ship");
        }

        void deploy(String steps) {
            lab.node.deployProcess(Models.withMessage(name, steps + Models.service("book", "book")));
        }

        /** Adds a channel that delivers the order's event to event subscriptions. */
        String addChannel(String policy) {
            String key = name + "-other";
            lab.server.createSubscription(key, lab.server.createTopic(key));
            deployChannel(key, policy);
            return key;
        }

        void deployChannel(String key, String policy) {
            String more = "";
            if (key.equals(name) && receiver == Receiver.LOOK_UP) {
                more = ", 'receiverDelegateExpression': '${lookup}'";
            } else if (receiver == Receiver.BPMN_MESSAGE) {
                more = ", 'correlation': {'messageName': '%s', 'processDefinitionKey': '%s', 'variable': 'auftragId'}"
                        .formatted(Models.MESSAGE, name);
            }
            String file = Models.channel(key, key, "{" + policy + "}", "{'fixedValue': '" + name + "'}", more);
            lab.node.redeployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
        }

        Order start() {
            if (receiver != Receiver.START && receiver != Receiver.LOOK_UP) {
                lab.startOrder(name, name);
            }
            return this;
        }

        String instance() {
            return runtime.createProcessInstanceQuery()
                    .processDefinitionKey(name)
                    .singleResult()
                    .getId();
        }

        void book(Object amount) {
            booked.add(amount);
            Uninterruptibles.awaitUninterruptibly(step);
        }

        byte[] body(int amount) {
            return Models.completion(name, amount).getBytes(UTF_8);
        }

        String publish(String channel, int amount, Map<String, String> attributes) {
            return lab.server.publish(channel, body(amount), attributes, "");
        }

        Row pay(int amount, String state) {
            return pay(name, amount, Map.of(), state);
        }

        /** Publishes a payment, and checks the state in which it comes to rest. */
        Row pay(String channel, int amount, Map<String, String> attributes, String state) {
            String where = "MESSAGE_ID_ = '" + publish(channel, amount, attributes) + "'";
            Lab.eventually("its attempt", () -> lab.inbox.rows(where).stream()
                    .anyMatch(row -> state.equals("OPEN") || !row.state().equals("OPEN")));
            Row row = lab.inbox.rows(where).get(0);
            assertThat(row.state()).as("%s", row).isEqualTo(state);
            return row;
        }

        long enter(int amount, String reference) {
            return enter(name, amount, reference);
        }

        long enter(String channel, int amount, String reference) {
            String id = name + "-" + entries.incrementAndGet();
            inbox.enter(new ChannelId(channel, ""), id, body(amount), Map.of("reference", reference), "erika", "phone");
            return lab.inbox.messageInState(InboxMessage.ENTERED + id, "DONE").id();
        }
    }
}
