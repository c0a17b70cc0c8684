package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.PipelineBeans;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the channel option {@code receiverDelegateExpression}. The process has plain receive tasks, which are named
 * after the events that the look-up delivers to them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LookupContract {

    /** Makes the backoff so long that a message is offered only if something else opens it. */
    private static final String NO_POLLING = "'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H'}";

    /** The backoff must be able to outgrow a slow machine's look-ups, or polling starves a key's newer messages. */
    private static final String POLLING = "'retry': {'initialDelay': 'PT0.02S', 'maxDelay': 'PT10S'}";

    private static final String PARK_AT_ONCE =
            "'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H', 'giveUpAfter': 'PT0S'}";

    private final List<String> offered = new CopyOnWriteArrayList<>();
    private final List<String> actions = new CopyOnWriteArrayList<>();
    private final List<String> channelDeployments = new ArrayList<>();
    private final Lab lab;
    private final RuntimeService runtime;
    private volatile Consumer<ReceivedMessage> inLookup;
    private volatile Consumer<ReceivedMessage> inAction;
    private int tests;

    /** The name of the current test's topic, channel and process. It also begins the business keys. */
    private String name;

    LookupContract(TestDatabase kind) {
        ReceiverLookup lookup = this::find;
        ReceiverLookup careless = message -> null;
        var split = new PipelineBeans.Split();
        lab = Lab.start(kind, Map.of("lookup", lookup, "careless", careless, "text", "no look-up", "split", split));
        runtime = lab.node.engine.getRuntimeService();
        List.of("placed", "paid", "shipped", "cancelled")
                .forEach(event -> lab.node.deployEvents(Map.of(event + ".event", Models.event(event))));
    }

    private Optional<Delivery> find(ReceivedMessage message) {
        String order = (String) message.fields().get("auftragId");
        offered.add(message.eventKey() + " " + order);
        inLookup.accept(message);
        if (message.eventKey().equals("placed")) {
            return Optional.of(Delivery.withoutInstance(() -> act(message, () -> start(order))));
        }
        return Optional.ofNullable(waiting(order, message.eventKey()))
                .map(waiting -> Delivery.toInstance(
                        waiting.getProcessInstanceId(), () -> act(message, () -> runtime.trigger(waiting.getId()))));
    }

    private void act(ReceivedMessage message, Runnable change) {
        actions.add(message.eventKey() + " " + message.fields().get("auftragId"));
        change.run();
        inAction.accept(message);
    }

    @BeforeEach
    void deployProcess() {
        name = "lookup" + ++tests;
        offered.clear();
        actions.clear();
        inLookup = message -> {};
        inAction = message -> {};
        lab.server.createTopic(name);
        lab.server.createSubscription(name, name, SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(50)));
        lab.node.deployProcess(Models.chain(name, receive("paid"), receive("shipped"), Models.userTask("invoice")));
    }

    @AfterEach
    void undeployChannel() {
        channelDeployments.forEach(lab.node.events()::deleteDeployment);
        channelDeployments.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {POLLING, "'ack': 'afterCorrelation'"})
    void messagesThatArriveInReverseAreEachDeliveredOnce(String policy) {
        channel(policy);
        String shipped = publish("shipped", "A");
        String paid = publish("paid", "A");
        eventually("both are early", () -> offered.containsAll(List.of("shipped A", "paid A")));

        Row placed = send("placed", "A", "DONE");

        Row delivered = lab.inbox.messageInState(shipped, "DONE");
        lab.inbox.messageInState(paid, "DONE");
        assertThat(actions).containsExactly("placed A", "paid A", "shipped A");
        assertThat(lab.tasksOf(name)).isEqualTo(1);
        assertThat(instanceOf(delivered)).isEqualTo(waiting("A", "invoice").getProcessInstanceId());
        assertThat(instanceOf(placed)).isEmpty();
    }

    @Test
    void theLookupSeesTheWholeMessage() {
        channel(NO_POLLING);
        List<ReceivedMessage> seen = new CopyOnWriteArrayList<>();
        inLookup = seen::add;
        String body = "{\"type\": \"placed\", \"auftragId\": \"A\", \"undeclared\": [\"Größe\"]}";

        String id = lab.publish(name, ByteString.copyFromUtf8(body), Map.of("source", "shop"));
        lab.inbox.messageInState(id, "DONE");

        ReceivedMessage message = seen.get(0);
        assertThat(message.eventKey()).isEqualTo("placed");
        assertThat(message.fields()).containsEntry("auftragId", "A").doesNotContainKey("undeclared");
        assertThat(message.fields().get("text")).isNull();
        assertThat(new String(message.body(), UTF_8)).isEqualTo(body);
        assertThat(message.attributes()).containsEntry("source", "shop");
        assertThat(message.messageId()).isEqualTo(id);
        assertThat(message.tenantId()).isEmpty();
        assertThat(message.toString()).doesNotContain("Größe");
    }

    @Test
    void anEarlyMessageWaitsWithoutFailing_alerts_andIsDeliveredByPolling() {
        channel("'retry': {'initialDelay': 'PT0.02S', 'maxDelay': 'PT0.05S', 'giveUpAfter': 'PT0S'},"
                + " 'buffer': {'alarmAfter': 'PT0.1S'}");
        Row early = send("paid", "A", "WAITING");
        assertThat(early.reason()).isEqualTo("NO_MATCH");
        assertThat(early.error()).startsWith("The look-up ${lookup} found no receiver");
        eventually("the alert", () -> lab.database.count("FLW_PUBSUB_INBOX", alerted(early)) == 1);

        start("A");

        lab.done(early);
        assertThat(actions).containsExactly("paid A");
    }

    private static String alerted(Row row) {
        return "ID_ = " + row.id() + " and ALARMED_AT_ is not null and FAILED_SINCE_ is null";
    }

    @Test
    void anEarlyMessageIsDeliveredOnce_afterAMigrationHasMovedItsInstanceToTheWait() {
        channel(POLLING);
        String instance = start("A");
        Row shipped = send("shipped", "A", "WAITING");
        lab.node.deployProcess(Models.chain(name, receive("shipped"), Models.userTask("invoice")));

        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(name, 2)
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("paid", "shipped"))
                .migrate(instance);

        assertThat(instanceOf(lab.done(shipped))).isEqualTo(instance);
        assertThat(actions).containsExactly("shipped A");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aBufferedKeyCostsOneLookupPerOffer() {
        channel(NO_POLLING);
        send("paid", "A", "WAITING");
        send("shipped", "A", "WAITING");
        assertThat(send("shipped", "A", "WAITING").reason()).isEqualTo("HELD_BACK");

        assertThat(offered).containsExactly("paid A", "shipped A");
    }

    @Test
    void aMessageIsOfferedOnceMoreBeforeItExpires() {
        channel(NO_POLLING + ", 'buffer': {'timeToLive': 'PT30M'}");
        Row unwanted = send("paid", "B", "WAITING");
        Row wanted = send("paid", "A", "WAITING");
        start("A");

        lab.inbox.age(unwanted.messageId(), Duration.ofMinutes(30));
        lab.inbox.age(wanted.messageId(), Duration.ofMinutes(30));

        lab.done(wanted);
        Row parked = lab.inbox.messageInState(unwanted.messageId(), "PARKED");
        assertThat(parked.reason()).isEqualTo("NO_MATCH");
        assertThat(parked.error()).contains("found no receiver", "time to live").doesNotContain("subscription");
    }

    @Test
    void aDeliveryOffersTheBufferedMessagesOfItsKeyAtOnce() {
        channel(NO_POLLING);
        Row shipped = send("shipped", "A", "WAITING");
        send("paid", "A", "WAITING");
        send("paid", "B", "WAITING");

        send("placed", "A", "DONE");

        lab.done(shipped);
        assertThat(actions).containsExactly("placed A", "paid A", "shipped A");
        assertThat(offered).containsOnlyOnce("paid B");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeliveryRestartsTheBackoffOfItsKey_butNotTheAlertsTimer(boolean backoffEndsTogether) {
        channel("'retry': {'initialDelay': 'PT1M', 'maxDelay': 'P2D'}, 'buffer': {'alarmAfter': 'PT0S'}");
        Row paid = send("paid", "A", "WAITING");
        Row cancelled = send("cancelled", "A", "WAITING");
        backdate();
        OffsetDateTime waitingSince = stored(cancelled).waitingSince();
        offerAgain(cancelled);
        assertThat(backoffOf(cancelled)).isGreaterThan(Duration.ofHours(1));
        int attempts = stored(cancelled).attempts();
        start("A");

        open(backoffEndsTogether ? paid.id() + ", " + cancelled.id() : "" + paid.id());

        lab.done(paid);
        awaitWaitingAfter(cancelled, attempts);
        assertThat(backoffOf(cancelled)).isLessThanOrEqualTo(Duration.ofMinutes(1));
        assertThat(stored(cancelled).waitingSince()).isEqualTo(waitingSince);
    }

    /** Lets the channel's messages have waited for years, without expiring. */
    private void backdate() {
        String longAgo = " = timestamp '2020-01-01 00:00:00' where CHANNEL_KEY_ = '" + name + "'";
        lab.inbox.sql("update FLW_PUBSUB_INBOX set WAITING_SINCE_" + longAgo);
        lab.inbox.sql("update FLW_PUBSUB_LANE set CREATED_AT_" + longAgo);
    }

    private void offerAgain(Row row) {
        int attempts = stored(row).attempts();
        open("" + row.id());
        awaitWaitingAfter(row, attempts);
    }

    /** Opens rows as the sweep does when their backoff has ended. */
    private void open(String ids) {
        lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', REASON_ = null,"
                + " NEXT_ATTEMPT_ = current_timestamp(6) where ID_ in (" + ids + ")");
    }

    private void awaitWaitingAfter(Row row, int attempts) {
        eventually("another offer", () -> stored(row).attempts() > attempts);
    }

    private Duration backoffOf(Row row) {
        return Duration.between(OffsetDateTime.now(ZoneOffset.UTC), stored(row).nextAttempt());
    }

    @Test
    void anOlderMessageThatHasAReceiverNowGoesFirst() {
        lab.node.deployProcess(twoWaits("paid", "cancelled"));
        channel(NO_POLLING);
        send("cancelled", "A", "WAITING");
        start("A");

        send("paid", "A", "DONE");

        assertThat(actions).containsExactly("cancelled A", "paid A");
    }

    @Test
    void messagesWithDifferentOrderKeysReachOneInstanceOneAtATime() {
        lab.node.deployProcess(twoWaits("paid", "shipped"));
        channel(POLLING + ", 'order': 'none'");
        start("A");
        CountDownLatch open = new CountDownLatch(1);
        inAction = message -> Uninterruptibles.awaitUninterruptibly(open);
        String paid = publish("paid", "A");
        String shipped;
        try {
            eventually("the first action", () -> actions.contains("paid A"));
            shipped = publish("shipped", "A");
            eventually("the second look-up", () -> offered.contains("shipped A"));
            send("paid", "later", "WAITING");
            assertThat(actions).containsExactly("paid A");
        } finally {
            open.countDown();
        }

        lab.inbox.messageInState(paid, "DONE");
        lab.inbox.messageInState(shipped, "DONE");
        assertThat(actions).containsExactly("paid A", "shipped A");
        assertThat(lab.tasksOf(name)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExceptionInEitherStepIsAFailureOfTheProcess_andARetryDeliversOnce(boolean ofAction) {
        channel(PARK_AT_ONCE);
        start("A");
        AtomicBoolean broken = new AtomicBoolean(true);
        Consumer<ReceivedMessage> step = message -> {
            if (broken.get()) {
                throw new IllegalStateException("secret of the body");
            }
        };
        if (ofAction) {
            inAction = step;
        } else {
            inLookup = step;
        }

        Row parked = send("paid", "A", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains("secret of the body");
        assertThat(Reason.withoutPayload(parked.reason(), parked.error()))
                .contains("IllegalStateException")
                .doesNotContain("secret");
        assertThat(offered).containsExactly("paid A");
        assertThat(waiting("A", "paid")).isNotNull();

        broken.set(false);
        lab.node.pubsub.inbox().retry(stored(parked).seen(), "operator");
        lab.done(parked);
        assertThat(waiting("A", "shipped")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"throws", "fails in the database", "changes the instance"})
    void aLookupThatFailsForAnOlderMessageFailsThatMessage_notTheNewerOne(String how) {
        channel(PARK_AT_ONCE);
        Row older = send("cancelled", "A", "WAITING");
        String instance = start("A");
        inLookup = message -> {
            if (message.eventKey().equals("cancelled")) {
                switch (how) {
                    case "throws" -> throw new IllegalStateException("broken");
                    case "changes the instance" -> runtime.setVariable(instance, "touched", true);
                    default ->
                        runtime.createNativeExecutionQuery()
                                .sql("select * from NO_SUCH_TABLE")
                                .list();
                }
            }
        };

        Row newer = send("paid", "A", "DONE");

        assertThat(newer.error()).isNull();
        assertThat(lab.inbox.messageInState(older.messageId(), "PARKED").reason())
                .isEqualTo("PROCESS_FAILED");
        assertThat(actions).containsExactly("paid A");
        assertThat(runtime.getVariables(instance)).doesNotContainKey("touched");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"start", "trigger", "new variable", "changed variable", "business key", "identity link", "delete"
            })
    void aLookupThatChangesAnInstanceFails_andIsRolledBack(String change) {
        channel(PARK_AT_ONCE);
        String instance = start("A");
        runtime.setVariable(instance, "amount", 1);
        inLookup = message -> {
            switch (change) {
                case "start" -> start("A");
                case "trigger" -> runtime.trigger(waiting("A", "paid").getId());
                case "new variable" -> runtime.setVariable(instance, "other", 2);
                case "changed variable" -> runtime.setVariable(instance, "amount", 2);
                case "business key" -> runtime.updateBusinessKey(instance, "B");
                case "identity link" -> runtime.addUserIdentityLink(instance, "erika", "participant");
                default -> runtime.deleteProcessInstance(instance, "cancelled");
            }
        };

        Row parked = send("cancelled", "A", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(Reason.withoutPayload(parked.reason(), parked.error()))
                .contains("The look-up ${lookup} changed an instance", "move the change into the action");
        assertThat(waiting("A", "paid").getProcessInstanceId()).isEqualTo(instance);
        assertThat(runtime.getVariables(instance)).isEqualTo(Map.of("amount", 1));
    }

    @Test
    void aQueryInTheActionSeesTheInstanceThatTheActionHasStarted() {
        channel(PARK_AT_ONCE);
        inAction = message -> actions.add("found " + (waiting("A", "paid") != null));

        send("placed", "A", "DONE");

        assertThat(actions).containsExactly("placed A", "found true");
        assertThat(waiting("A", "paid")).isNotNull();
    }

    @Test
    void readingAnInstanceIsNoChange() {
        channel(PARK_AT_ONCE);
        String instance = start("A");
        runtime.setVariables(
                instance, Map.of("list", new ArrayList<>(List.of(1)), "bytes", new byte[3], "long", "x".repeat(5000)));
        inLookup = message -> {
            assertThat(runtime.getVariables(instance)).hasSize(3);
            assertThat(runtime.getActiveActivityIds(instance)).containsExactly("paid");
            var found = runtime.createProcessInstanceQuery()
                    .processInstanceId(instance)
                    .includeProcessVariables()
                    .singleResult();
            assertThat(found.getProcessVariables()).hasSize(3);
            assertThat(lab.node.engine.getRepositoryService().getBpmnModel(found.getProcessDefinitionId()))
                    .isNotNull();
            assertThat(lab.tasks(instance)).isZero();
        };

        assertThat(send("paid", "A", "DONE").error()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "missing: receiverDelegateExpression is ${missing}",
                "text: which is a java.lang.String and no io.github.flowablepubsub.channel.ReceiverLookup",
                "careless: returned null. Return Optional.empty()"
            })
    void aRetryDeliversOnceTheChannelNamesTheRightBean(String beanAndError) {
        String[] expected = beanAndError.split(": ", 2);
        channel(PARK_AT_ONCE, expected[0], "");

        Row parked = send("placed", "A", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains(expected[1]);
        channel(PARK_AT_ONCE);
        lab.node.pubsub.inbox().retry(stored(parked).seen(), "operator");
        lab.done(parked);
        assertThat(actions).containsExactly("placed A");
    }

    @Test
    void theEventsOfOneMessageAreDeliveredAllOrNone_andNeverTwoToOneInstance() {
        channel(PARK_AT_ONCE, "lookup", ", 'eventTransformerDelegateExpression': '${split}'");
        start("A");
        start("B");

        sendEvents("paid:B,paid:not-started", "WAITING");
        Row twice = sendEvents("paid:A,paid:A", "PARKED");
        assertThat(twice.error()).contains("the same instance for two events");
        assertThat(actions).isEmpty();

        sendEvents("paid:A,paid:B", "DONE");
        assertThat(actions).containsExactly("paid A", "paid B");
    }

    private Row sendEvents(String events, String state) {
        String body = "{\"type\": \"paid\", \"auftragId\": \"batch\", \"text\": \"%s\"}".formatted(events);
        return lab.inbox.messageInState(lab.publish(name, body), state);
    }

    @Test
    void aMessageWithoutAReadableEventIsNotOffered() {
        channel(NO_POLLING);
        Row unknown = send(name + "-event", "A", "WAITING");
        Row unreadable = lab.inbox.messageInState(lab.publish(name, "no JSON"), "PARKED");

        assertThat(unknown.reason()).isEqualTo("NO_EVENT_DEFINITION");
        assertThat(unreadable.reason()).isEqualTo("UNREADABLE");
        assertThat(offered).isEmpty();

        lab.node.deployEvents(Map.of("late.event", Models.event(name + "-event")));
        eventually("the offer", () -> offered.contains(name + "-event A"));
    }

    @Test
    void anEventSubscriptionIsNoReceiver_notEvenByAnOperatorsChoice() {
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", "paid"), Models.userTask("invoice")));
        channel(NO_POLLING);
        String instance = lab.startOrder(name, name);

        Row row = send("paid", name, "WAITING");
        var operator = lab.node.pubsub.inbox();
        operator.park(stored(row).seen(), "operator", "to choose a receiver");

        assertThat(operator.candidates(row.id())).isEmpty();
        assertThat(operator.deliver(stored(row).seen(), instance, "operator").toString())
                .contains("Refused", "chooses the receiver", "Retry the message");
        assertThat(lab.tasks(instance)).isZero();
    }

    private static String receive(String id) {
        return "<receiveTask id=\"%s\"/>".formatted(id);
    }

    /** Returns the test's process with two receive tasks in parallel, and then the invoice. */
    private String twoWaits(String first, String second) {
        return Models.definitions(
                name,
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/><parallelGateway id=\"join\"/>"
                        + receive(first) + receive(second) + Models.userTask("invoice")
                        + Models.flow("start", "fork") + Models.flow("fork", first) + Models.flow("fork", second)
                        + Models.flow(first, "join") + Models.flow(second, "join") + Models.flow("join", "invoice"));
    }

    private void channel(String policy) {
        channel(policy, "lookup", "");
    }

    private void channel(String policy, String bean, String more) {
        String file = Models.channel(
                name,
                name,
                "{" + policy + "}",
                "{'jsonField': 'type'}",
                ", 'receiverDelegateExpression': '${" + bean + "}'" + more);
        channelDeployments.add(lab.node
                .events()
                .createDeployment()
                .addChannelDefinition(name + ".channel", file.replace('\'', '"'))
                .deploy()
                .getId());
    }

    private String start(String order) {
        return runtime.startProcessInstanceByKey(name, name + order).getId();
    }

    private Execution waiting(String order, String activity) {
        return runtime.createExecutionQuery()
                .processInstanceBusinessKey(name + order, true)
                .activityId(activity)
                .singleResult();
    }

    private String publish(String event, String order) {
        // The tests share their keys, so a retried message would be a copy of an earlier test's.
        return lab.publishNew(
                name, "{\"type\": \"%s\", \"auftragId\": \"%s\", \"test\": \"%s\"}".formatted(event, order, name));
    }

    private Row send(String event, String order, String state) {
        return lab.inbox.messageInState(publish(event, order), state);
    }

    private InboxMessage stored(Row row) {
        return lab.node.pubsub.inbox().get(row.id()).orElseThrow();
    }

    private String instanceOf(Row row) {
        return lab.database
                .strings("select coalesce(INSTANCE_ID_, '') from FLW_PUBSUB_INBOX where ID_ = " + row.id())
                .get(0);
    }
}
