package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.catchEvent;
import static io.github.flowablepubsub.lab.Models.chainOf;
import static io.github.flowablepubsub.lab.Models.eventOf;
import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.lab.Models.service;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Rivals;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance gets its messages by publish time, across keys and channels. */
@Tag("extended")
class InstanceOrderTest {

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Map<String, List<String>> STEPS = new ConcurrentHashMap<>();
    private static final CountDownLatch SLOW = new CountDownLatch(1);
    private static final String TERMINATE = "<endEvent id=\"stop\"><terminateEventDefinition/></endEvent>";

    private static Lab lab;

    private Rivals orders = new Rivals(lab, "order");
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();
    private String pay = orders.pay;
    private String cancel = orders.cancel;

    @BeforeAll
    static void start() {
        JavaDelegate record = execution -> {
            Object order = execution.getVariable("auftragId");
            if (order.equals("slow")) {
                var unused = Uninterruptibles.awaitUninterruptibly(SLOW, 1, TimeUnit.MINUTES);
            } else if (order.equals("broken")
                    && execution.getCurrentActivityId().equals("book")) {
                throw new IllegalStateException("The step is broken");
            }
            steps(execution.getRootProcessInstanceId()).add(execution.getCurrentActivityId());
        };
        lab = Lab.start(TestDatabase.H2, Map.of("record", record));
        new Rivals(lab, "order").withEvents();
    }

    /** The tests share two channels, because messages yield to a new channel for a few seconds. */
    @AfterEach
    void cleanUp() {
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX");
        lab.inbox.sql("delete from FLW_PUBSUB_MATCH_KEY");
        orders.resume(pay);
        orders.resume(cancel);
        // Retried, because a message that is still outstanding may be delivered meanwhile.
        Awaitility.await().pollDelay(Duration.ZERO).ignoreExceptions().untilAsserted(this::deleteInstances);
        // The next test reuses the business key, which would make its early messages leftovers.
        lab.node.engine.getHistoryService().createHistoricProcessInstanceQuery().delete();
    }

    private void deleteInstances() {
        var runtime = lab.node.engine.getRuntimeService();
        runtime.createProcessInstanceQuery()
                .excludeSubprocesses(true)
                .list()
                .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "end of test"));
    }

    private Rivals withOwnChannels() {
        orders = new Rivals(lab, "order" + NAMES.incrementAndGet());
        pay = orders.pay;
        cancel = orders.cancel;
        return orders;
    }

    private Rivals atGateway() {
        return orders.gateway(catchEvent("payment", pay));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static List<String> steps(String instance) {
        return STEPS.computeIfAbsent(instance, any -> new CopyOnWriteArrayList<>());
    }

    private InboxMessage message(Row row) {
        return inbox.get(row.id()).orElseThrow();
    }

    private void delivered(String messageId) {
        lab.done(lab.inbox.messageInState(messageId, "DONE"));
    }

    /** Pays on the paused channel, cancels, and resumes. Returns once the cancellation has found no receiver. */
    private void payThenCancel(String order) {
        orders.pause(pay);
        Row payment = orders.stored(pay, order);
        Row cancellation = orders.yielding(orders.publish(cancel, order));
        orders.resume(pay);
        lab.done(payment);
        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
    }

    private static String subProcess(String id, String more, String... elements) {
        String content =
                chainOf(elements).replace("\"start\"", "\"" + id + "Start\"").replace("\"end\"", "\"" + id + "End\"");
        return "<subProcess id=\"" + id + "\">" + more + content + "</subProcess>";
    }

    private String cancelling(String activity) {
        return "<boundaryEvent id=\"cancellation\" attachedToRef=\"" + activity + "\">" + eventOf(cancel)
                + "</boundaryEvent>" + userTask("cancelled") + flow("cancellation", "cancelled");
    }

    /** Deploys an order that takes any number of both messages, and records the steps {@code book} and {@code note}. */
    private void deployListeners() {
        String listeners = "<boundaryEvent id=\"onPay\" attachedToRef=\"open\" cancelActivity=\"false\">" + eventOf(pay)
                + "</boundaryEvent><boundaryEvent id=\"onCancel\" attachedToRef=\"open\" cancelActivity=\"false\">"
                + eventOf(cancel) + "</boundaryEvent>" + service("book", "record") + service("note", "record")
                + flow("onPay", "book") + flow("onCancel", "note");
        lab.deployWithMessage(orders.name, chainOf(userTask("open")) + listeners);
    }

    @Test
    void aCancellationYieldsToAnOlderPaymentAtAnEventGatewayAndNamesIt() {
        String order = atGateway().start("1");
        String unpaid = orders.start("2");
        Row payment = orders.pause(pay).stored(pay, "1");

        Row cancellation = orders.yielding(orders.publish(cancel, "1"));
        delivered(orders.publish(cancel, "2"));

        assertThat(orders.tasks(unpaid)).containsExactly("cancelled");
        assertThat(cancellation.state()).isEqualTo("OPEN");
        assertThat(message(cancellation).expiresAt()).isNull();
        Diagnosis diagnosis = inbox.diagnose(cancellation.id()).orElseThrow();
        assertThat(diagnosis.blockedBy()).isEqualTo(payment.id());
        assertThat(diagnosis.cause()).contains("for the same instance goes first", pay);

        orders.resume(pay);
        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("paid");
    }

    @Test
    void aCancellationDoesNotYieldToANewerPayment() {
        String order = atGateway().start("1");
        Row cancellation = orders.pause(pay).pause(cancel).stored(cancel, "1");
        orders.stored(pay, "1");

        orders.resume(cancel);

        lab.done(cancellation);
        assertThat(orders.tasks(order)).containsExactly("cancelled");
    }

    @Test
    void aCancellationYieldsToAPaymentOnASlowChannel() {
        withOwnChannels()
                .channel(pay, Rivals.ORDER, "{}", ", \"consumer\": {\"maxConcurrentDeliveries\": 1}")
                .channel(cancel);
        lab.deployWithMessage(
                orders.name,
                chainOf(
                                subProcess("paying", "", catchEvent("payment", pay)),
                                service("book", "record"),
                                userTask("paid"))
                        + cancelling("paying"));
        orders.start("slow");
        String order = orders.start("1");
        Row slow = orders.stored(pay, "slow");
        eventually("a slow step", () -> "IN_WORK".equals(message(slow).reason()));
        orders.stored(pay, "1");

        Row cancellation;
        try {
            cancellation = orders.yielding(orders.publish(cancel, "1"));
        } finally {
            SLOW.countDown();
        }

        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("paid");
    }

    @Test
    void aTerminatingBranchYields() {
        lab.deployWithMessage(
                orders.name,
                chainOf("<parallelGateway id=\"fork\"/>", catchEvent("payment", pay), service("book", "record"))
                        + catchEvent("cancellation", cancel)
                        + TERMINATE
                        + flow("fork", "cancellation")
                        + flow("cancellation", "stop"));
        String order = orders.start("1");
        orders.pause(pay).stored(pay, "1");
        Row cancellation = orders.yielding(orders.publish(cancel, "1"));

        orders.resume(pay);

        lab.done(cancellation);
        assertThat(steps(order)).containsExactly("book");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallerAndItsCalledProcessOrderEachOther(boolean calledOneIsOlder) {
        String outer = calledOneIsOlder ? cancel : pay;
        lab.node.deployProcess(
                Models.chain(orders.name + "Called", catchEvent("inner", calledOneIsOlder ? pay : cancel)));
        String call = "<callActivity id=\"call\" calledElement=\"" + orders.name
                + "Called\" flowable:inheritVariables=\"true\"/>";
        lab.deployWithMessage(
                orders.name,
                chainOf(call, userTask("returned")) + cancelling("call").replace(cancel, outer));
        String order = orders.start("1");

        payThenCancel("1");

        assertThat(orders.tasks(order)).containsExactly(calledOneIsOlder ? "returned" : "cancelled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"variable\": \"value\"", "\"businessKey\": true"})
    void aCancellationYieldsToAPlainBpmnMessage(String by) {
        String order =
                withOwnChannels().withBpmnMessage("string", by).pause(pay).start("1");
        lab.inbox.messageInState(lab.publish(pay, "{\"value\": \"1\"}"), "OPEN");
        Row cancellation = orders.yielding(orders.publish(cancel, "1"));

        orders.resume(pay);

        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("paid");
    }

    @Test
    void aPlainBpmnMessageYieldsToo() {
        String order = withOwnChannels()
                .withBpmnMessage("string", "\"variable\": \"value\"")
                .start("1");
        orders.pause(cancel).stored(cancel, "1");
        Row payment = orders.yielding(lab.publish(pay, "{\"value\": \"1\"}"));

        orders.resume(cancel);

        lab.inbox.messageInState(payment.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("cancelled");
    }

    /** Deploys a return of two parcels. Each is scanned on {@link #pay}, and then inspected, under a two-part key. */
    private String deployParcels() {
        String inspect = withOwnChannels().name + "Inspect";
        String key = Rivals.ORDER + "," + Rivals.parameter("parcel", "integer");
        orders.channel(pay, key, "{}", "").channel(inspect, key, "{}", "").channel(cancel);
        String both = "<flowable:eventCorrelationParameter name=\"parcel\" value=\"${parcel}\"/></extensionElements>";
        String parcels = subProcess(
                "parcels",
                "<multiInstanceLoopCharacteristics flowable:elementIndexVariable=\"parcel\"><loopCardinality>2"
                        + "</loopCardinality></multiInstanceLoopCharacteristics>",
                catchEvent("scan", pay).replace("</extensionElements>", both),
                catchEvent("inspection", inspect).replace("</extensionElements>", both),
                service("inspected", "record"),
                userTask("refund"));
        lab.deployWithMessage(orders.name, chainOf(parcels) + cancelling("parcels"));
        return inspect;
    }

    private String parcel(String channel, int parcel) {
        return lab.publish(channel, "{\"auftragId\": \"1\", \"parcel\": " + parcel + "}");
    }

    @Test
    void aWithdrawalYieldsToOpenScansAndThenToTheirBufferedInspections() {
        String inspect = deployParcels();
        String order = orders.pause(pay).start("1");
        for (int parcel = 0; parcel < 2; parcel++) {
            lab.inbox.messageInState(parcel(pay, parcel), "OPEN");
            lab.inbox.messageInState(parcel(inspect, parcel), "WAITING");
        }
        Row withdrawal = orders.yielding(orders.publish(cancel, "1"));

        orders.resume(pay);

        assertThat(lab.done(withdrawal).attempts()).isOne();
        assertThat(steps(order)).containsExactly("inspected", "inspected");
    }

    @Test
    void parcelsDoNotOrderEachOther() {
        String inspect = deployParcels();
        String order = orders.start("1");
        delivered(parcel(pay, 0));
        orders.pause(pay);
        lab.inbox.messageInState(parcel(pay, 1), "OPEN");

        delivered(parcel(inspect, 0));

        assertThat(steps(order)).containsExactly("inspected");
    }

    @Test
    void aBufferedMessageWhoseWakeUpIsLateGoesFirst() {
        atGateway().pause(cancel);
        Row payment = lab.inbox.messageInState(orders.publish(pay, "1"), "WAITING");
        lab.inbox.sql("delete from FLW_PUBSUB_MATCH_KEY where INBOX_ID_ = " + payment.id());
        String order = orders.start("1");
        Row cancellation = orders.stored(cancel, "1");

        orders.resume(cancel);

        eventually("an outcome", () -> !orders.tasks(order).isEmpty());
        assertThat(orders.tasks(order)).containsExactly("paid");
        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
    }

    @Test
    void alternatingMessagesArriveInSequenceOnTwoNodes() {
        orders.pause(pay).pause(cancel);
        deployListeners();
        String order = orders.start("1");
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            orders.stored(pay, "1");
            orders.stored(cancel, "1");
            expected.addAll(List.of("book", "note"));
        }
        // At this age, a poll comes after half a minute at the earliest, so the test would not end without wake-ups.
        lab.inbox.ageRows("CHANNEL_KEY_ like '" + orders.name + "%'", Duration.ofHours(1));

        Node second = lab.anotherNode();
        try (second) {
            orders.resume(cancel);
            orders.resume(pay);
            eventually("all messages", () -> steps(order).size() == expected.size());
        }

        assertThat(steps(order)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"parked", "discarded", "buffered", "held back", "edited"})
    void aYieldingMessageIsWokenHoweverTheOlderOneEnds(String how) {
        if (how.equals("held back")) {
            withOwnChannels()
                    .channel(pay, Rivals.ORDER, "{\"order\": \"strict\"}", "")
                    .channel(cancel);
            Row barrier = lab.inbox.messageInState(orders.publish(pay, "other"), "WAITING");
            lab.inbox.sql("update FLW_PUBSUB_INBOX set ORDER_KEY_ = '1' where ID_ = " + barrier.id());
        }
        String order = atGateway().pause(pay).start("1");
        Row payment = orders.stored(pay, "1");
        Row cancellation = orders.yielding(orders.publish(cancel, "1"));

        switch (how) {
            case "parked" -> inbox.park(message(payment).seen(), "erika", "a test");
            case "discarded" -> inbox.discard(message(payment).seen(), "erika", "a test");
            case "buffered" -> {
                lab.inbox.sql(
                        "update FLW_PUBSUB_INBOX set PAYLOAD_ = '{\"auftragId\": \"2\"}' where ID_ = " + payment.id());
                orders.resume(pay);
            }
            case "held back" -> orders.resume(pay);
            default -> {
                lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = " + payment.id());
                inbox.editAndRetry(message(payment).seen(), body("2"), Map.of(), "erika", "a test");
            }
        }

        lab.done(cancellation);
        assertThat(orders.tasks(order)).containsExactly("cancelled");
    }

    private static byte[] body(String order) {
        return ("{\"auftragId\": \"" + order + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void anEditedMessageIsFoundByItsNewKey() {
        atGateway().start("1");
        Row payment = lab.inbox.messageInState(orders.publish(pay, "typo"), "WAITING");
        orders.pause(pay);

        inbox.editAndRetry(message(payment).seen(), body("1"), Map.of(), "erika", "a test");

        Row cancellation = orders.yielding(orders.publish(cancel, "1"));
        assertThat(inbox.diagnose(cancellation.id()).orElseThrow().blockedBy()).isEqualTo(payment.id());
    }

    @Test
    void aRetryRenewsAnOutdatedKey() {
        atGateway();
        Row payment = lab.inbox.messageInState(orders.publish(pay, "1"), "WAITING");
        String keys = "select MATCH_KEY_ from FLW_PUBSUB_INBOX";
        List<String> right = lab.database.strings(keys);

        lab.inbox.sql("update FLW_PUBSUB_INBOX set MATCH_KEY_ = 'outdated', STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                + " NEXT_ATTEMPT_ = current_timestamp");

        lab.inbox.messageInState(payment.messageId(), "WAITING");
        assertThat(lab.database.strings(keys)).isEqualTo(right);
    }

    @Test
    void aRetryKeepsYieldingButAnOperatorsDeliveryDoesNot() {
        String order = atGateway().pause(pay).start("1");
        orders.stored(pay, "1");
        Row cancellation = orders.yielding(orders.publish(cancel, "1"));

        inbox.retry(message(cancellation).seen(), "erika");
        orders.yielding(cancellation.messageId());
        inbox.park(message(cancellation).seen(), "erika", "a test");
        inbox.deliver(message(cancellation).seen(), order, "erika");

        assertThat(orders.tasks(order)).containsExactly("cancelled");
    }

    @Test
    void aLongYieldRaisesTheAlertForOpenMessagesAndUsesUpNoTimeToLive() {
        atGateway().pause(pay).start("1");
        orders.stored(pay, "1");
        Row cancellation = orders.yielding(orders.publish(cancel, "1"));
        lab.inbox.sql("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = RECEIVED_AT_ - interval '8' day where ID_ = "
                + cancellation.id());

        long age = lab.node.engine.getManagementService().executeCommand(command -> InboxSession.of(command)
                .operators()
                .oldestUnscheduled(List.of(new ChannelId(cancel, "")), 10)
                .get(0)
                .age());
        assertThat(TimeUnit.MICROSECONDS.toDays(age)).isEqualTo(8);

        orders.resume(pay);
        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
    }

    @Test
    void aRowOfAnEarlierReleaseGetsItsKeyAndGoesFirst() {
        String order = atGateway().pause(pay).start("1");
        String unpaid = orders.start("2");
        orders.stored(pay, "1");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set MATCH_KEY_ = null where CHANNEL_KEY_ = '" + pay + "'");

        Row cancellation = orders.yielding(orders.publish(cancel, "1"));
        delivered(orders.publish(cancel, "2"));
        orders.resume(pay);

        lab.inbox.messageInState(cancellation.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("paid");
        assertThat(orders.tasks(unpaid)).containsExactly("cancelled");
    }

    @Test
    void aMessageOfARemovedChannelDoesNotCount() {
        atGateway().pause(pay).start("1");
        Row payment = orders.stored(pay, "1");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set CHANNEL_KEY_ = 'removed' where ID_ = " + payment.id());

        delivered(orders.publish(cancel, "1"));
    }

    @Test
    void aSuspendedReceiverDoesNotCount() {
        lab.node.deployProcess(Models.chain(orders.name + "Called", catchEvent("inner", pay)));
        String call = "<callActivity id=\"call\" calledElement=\"" + orders.name
                + "Called\" flowable:inheritVariables=\"true\"/>";
        lab.deployWithMessage(orders.name, chainOf(call) + cancelling("call"));
        var runtime = lab.node.engine.getRuntimeService();
        String order = orders.start("1");
        runtime.suspendProcessInstanceById(runtime.createProcessInstanceQuery()
                .superProcessInstanceId(order)
                .singleResult()
                .getId());
        orders.pause(pay).stored(pay, "1");

        delivered(orders.publish(cancel, "1"));
    }

    @Test
    void aBroadcastToSeveralInstancesNeverYields() {
        withOwnChannels()
                .channel(pay)
                .channel(cancel, Rivals.ORDER, "{\"cardinality\": \"all\"}", "")
                .gateway(catchEvent("payment", pay));
        orders.start("1");
        orders.start("1");
        orders.pause(pay).stored(pay, "1");

        delivered(orders.publish(cancel, "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"one", "all"})
    void aFailingMessageGoesFirstUnlessItIsABroadcast(String cardinality) {
        withOwnChannels()
                .channel(pay, Rivals.ORDER, "{\"cardinality\": \"" + cardinality + "\"}", "")
                .channel(cancel);
        deployListeners();
        orders.start("broken");
        Row payment = orders.stored(pay, "broken");
        eventually("a failure", () -> message(payment).failedSince() != null);

        String cancellation = orders.publish(cancel, "broken");

        if (cardinality.equals("one")) {
            orders.yielding(cancellation);
            orders.pause(pay);
        } else {
            delivered(cancellation);
        }
    }

    @Test
    void withAfterCorrelationAMessageYieldsWithoutANack() {
        withOwnChannels()
                .channel(pay)
                .channel(cancel, Rivals.ORDER, "{\"ack\": \"afterCorrelation\"}", "")
                .pause(pay);
        deployListeners();
        String order = orders.start("1");
        orders.start("2");
        delivered(orders.publish(cancel, "2")); // the channels have caught up
        orders.stored(pay, "1");

        String cancellation = orders.publish(cancel, "1");
        delivered(orders.publish(cancel, "2"));
        // Nothing shows that a message is held, so give a wrong delivery some time.
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
        orders.resume(pay);

        delivered(cancellation);
        assertThat(steps(order)).containsExactly("book", "note");
        assertThat(lab.server.stats(cancel + "-sub").nacks()).isZero();
    }

    /** While it is outstanding, it holds every later timer of its channel. */
    @Test
    void withAfterCorrelationAMessageIsNackedIfTheOlderOneKeepsFailing() {
        withOwnChannels().channel(pay).channel(cancel, Rivals.ORDER, "{\"ack\": \"afterCorrelation\"}", "");
        deployListeners();
        String order = orders.start("broken");
        orders.start("2");
        String payment = orders.publish(pay, "broken");
        Row failing = lab.inbox.messageInState(payment, "OPEN");
        eventually("a failure", () -> message(failing).failedSince() != null);
        orders.publish(cancel, "broken");
        delivered(orders.publish(cancel, "2"));
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500)); // gives a wrong nack some time
        assertThat(lab.server.stats(cancel + "-sub").nacks()).isZero();

        lab.inbox.age(payment, Duration.ofMinutes(11));

        eventually("the nack", () -> lab.server.stats(cancel + "-sub").nacks() > 0);
        assertThat(steps(order)).isEmpty();
        lab.server.deleteSubscription(cancel + "-sub");
    }
}
