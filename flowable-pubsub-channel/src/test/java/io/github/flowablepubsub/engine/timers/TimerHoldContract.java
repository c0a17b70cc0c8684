package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.engine.timers.Deadlines.HELD;
import static io.github.flowablepubsub.engine.timers.Deadlines.TIMER;
import static io.github.flowablepubsub.engine.timers.Deadlines.boundary;
import static io.github.flowablepubsub.engine.timers.Deadlines.receive;
import static io.github.flowablepubsub.engine.timers.Deadlines.withDeadline;
import static io.github.flowablepubsub.inbox.ChannelPause.Scope.CONSUMPTION;
import static io.github.flowablepubsub.inbox.ChannelPause.Scope.DELIVERY;
import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.engine.TestKitAccess;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.TimerMapper.Announcement;
import io.github.flowablepubsub.subscriber.ConsumerStatus.State;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Lets deadlines pass while their orders' payments are in Pub/Sub or in the inbox. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TimerHoldContract {

    private static final String PAID = Models.userTask("paid");

    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final Map<String, CountDownLatch> slow = new ConcurrentHashMap<>();
    private final Set<String> begun = ConcurrentHashMap.newKeySet();
    private final Set<String> declined = ConcurrentHashMap.newKeySet();
    private Lab lab;
    private Deadlines orders;
    private ManagementService jobs;

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        JavaDelegate book = execution -> {
            String order = (String) execution.getVariable("auftragId");
            begun.add(order);
            if (failing.contains(order)) {
                throw new IllegalStateException("Billing is down");
            }
            Uninterruptibles.awaitUninterruptibly(slow.getOrDefault(order, new CountDownLatch(0)));
        };
        ReceiverLookup lookup = message -> findWait((String) message.fields().get("auftragId"));
        lab = Lab.start(
                kind().create(), Map.of("book", book, "lookup", lookup), settings -> settings, Deadlines::pollOften);
        orders = new Deadlines(lab);
        jobs = lab.node.engine.getManagementService();
        orders.deploy("payment", "{}");
        lab.node.deployProcess(
                Models.definitions("booked", withDeadline(receive("payment"), Models.service("book", "book"), PAID)));
    }

    private Optional<Delivery> findWait(String order) {
        RuntimeService runtime = lab.node.engine.getRuntimeService();
        return Optional.ofNullable(runtime.createExecutionQuery()
                        .processVariableValueEquals("auftragId", order)
                        .activityId("awaitTransfer")
                        .singleResult())
                .filter(wait -> !declined.contains(order))
                .map(wait -> Delivery.toInstance(wait.getProcessInstanceId(), () -> runtime.trigger(wait.getId())));
    }

    @AfterAll
    void stop() {
        slow.values().forEach(CountDownLatch::countDown);
        lab.close();
    }

    @Test
    void anOpenMessageHoldsOnlyTheTimerOfItsOwnWaitAndOnlyIfItCameInTime() {
        orders.pause("payment", DELIVERY);
        String timely = lab.startOrder("payment", "timely");
        String late = lab.startOrder("payment", "late");
        String unpaid = lab.startOrder("payment", "unpaid");
        long row = lab.inbox
                .messageInState(orders.pay("payment", "timely"), "OPEN")
                .id();
        Date deadline = Date.from(Instant.now().plusMillis(2));
        eventually(
                "the deadline to pass",
                () -> System.currentTimeMillis() > deadline.toInstant().toEpochMilli() + 1);
        lab.inbox.messageInState(orders.pay("payment", "late"), "OPEN");
        TestKitAccess kit = new TestKitAccess(lab.node.pubsub);
        assertThat(kit.holdsTimer(timerOf(timely))).isTrue();
        assertThat(kit.holdsTimer(timerOf(unpaid))).isFalse();

        Deadlines.dueAt(lab.node, deadline, timely, late, unpaid);

        HeldTimer held = orders.awaitHeld(timely, Cause.MESSAGE);
        assertThat(held)
                .isEqualTo(new HeldTimer(
                        held.job(),
                        timely,
                        "deadline",
                        "14 days",
                        deadline.toInstant(),
                        Cause.MESSAGE,
                        "payment",
                        row));
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(orders.outcome(late)).containsExactly("cancelled");
        assertThat(lab.database.count("ACT_RU_EXECUTION", "LOCK_TIME_ is not null and ID_ = '" + timely + "'"))
                .isZero();
        orders.resume("payment");
        assertThat(orders.outcome(timely)).containsExactly("paid");
    }

    @Test
    void aPauseOfConsumptionHoldsAllTimersUntilTheBacklogIsStored() {
        String paid = lab.startOrder("payment", "paidInPause");
        String unpaid = lab.startOrder("payment", "unpaidInPause");
        orders.pause("payment", CONSUMPTION);
        orders.awaitConsumer("payment", State.PAUSED);
        orders.pay("payment", "paidInPause");
        orders.pass(paid, unpaid);
        orders.awaitHeld(paid, Cause.PAUSE);
        orders.awaitHeld(unpaid, Cause.PAUSE);

        // An hour later, the holds have been extended, and are no late jobs.
        Clock clock = lab.node.engine.getProcessEngineConfiguration().getClock();
        Instant later = Instant.now().plus(Duration.ofHours(1));
        clock.setCurrentTime(Date.from(later));
        try {
            eventually("the holds to be extended", () -> {
                HeldTimer.Summary summary = lab.node.pubsub.heldTimers();
                return summary.count() == 2 && summary.age().toMinutes() >= 59;
            });
            eventually(
                    "no job to be pending",
                    () -> lab.node.pubsub.inbox().search(unpaid).pendingJobs().isEmpty());
            assertThat(lab.node.pubsub.inbox().lateJobs(10).groups()).isEmpty();
            assertThat(jobs.createJobQuery()
                            .processInstanceId(unpaid)
                            .singleResult()
                            .getRetries())
                    .isEqualTo(3);
        } finally {
            clock.reset();
        }

        orders.resume("payment");
        assertThat(orders.outcome(paid)).containsExactly("paid");
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        eventually("no timer to be held", () -> lab.node.pubsub.heldTimers().equals(HeldTimer.Summary.NONE));
    }

    @Test
    void everyKindOfInterruptingTimerIsHeldAndNoOther() {
        String wait = receive("payment");
        String inner = "<startEvent id=\"s\"/>" + wait + "<endEvent id=\"e\"/>" + Models.flow("s", "wait")
                + Models.flow("wait", "e");
        lab.node.deployProcess(Models.chain("child", wait));
        Map<String, String> held = new LinkedHashMap<>();
        held.put(
                "subProcess",
                Models.chainOf("<subProcess id=\"sub\">" + inner + "</subProcess>", PAID) + boundary("sub", true));
        held.put(
                "call",
                withDeadline(
                        "<callActivity id=\"wait\" calledElement=\"child\" flowable:inheritVariables=\"true\"/>",
                        PAID));
        held.put(
                "eventSubProcess",
                Models.chainOf("<subProcess id=\"sub\">" + inner + eventSubProcess(true) + "</subProcess>", PAID));
        held.put(
                "gateway",
                Models.chainOf("<eventBasedGateway id=\"race\"/>", Models.catchEvent("wait", "payment"), PAID)
                        + catchTimer("race"));
        held.put(
                "cycle",
                withDeadline(wait, PAID)
                        .replace("timeDuration>P1D", "timeCycle>R3/P1D")
                        .replace("/timeDuration", "/timeCycle"));
        held.put("computedKey", withDeadline(wait.replace("${auftragId}", "${'computed'.concat('Key')}"), PAID));
        Map<String, String> fired = new LinkedHashMap<>();
        fired.put("reminder", Models.chainOf(wait, PAID) + boundary("wait", false));
        fired.put("remindingSubProcess", Models.chainOf(wait, PAID) + eventSubProcess(false));
        fired.put("delay", Models.chainOf("<parallelGateway id=\"fork\"/>", wait, PAID) + catchTimer("fork"));
        fired.put(
                "otherBranch",
                Models.chainOf("<parallelGateway id=\"fork\"/>", wait, PAID)
                        + Models.userTask("review")
                        + Models.flow("fork", "review")
                        + boundary("review", true));
        orders.pause("payment", DELIVERY);

        List<String> waiting = payAndPass(held);
        List<String> reminded = payAndPass(fired);

        waiting.forEach(instance -> orders.awaitHeld(instance, Cause.MESSAGE));
        reminded.forEach(instance -> assertThat(orders.outcome(instance)).containsExactly("cancelled"));
        orders.resume("payment");
        waiting.forEach(instance -> assertThat(orders.outcome(instance)).containsExactly("paid"));
        eventually("all holds to end", () -> lab.database.count("ACT_RU_JOB", HELD) == 0);
    }

    private List<String> payAndPass(Map<String, String> models) {
        return models.entrySet().stream()
                .map(model -> {
                    lab.node.deployProcess(Models.definitions(model.getKey(), model.getValue()));
                    String instance = lab.startOrder(model.getKey(), model.getKey());
                    lab.inbox.messageInState(orders.pay("payment", model.getKey()), "OPEN");
                    orders.pass(instance);
                    return instance;
                })
                .toList();
    }

    private static String eventSubProcess(boolean interrupting) {
        return "<subProcess id=\"timeout\" triggeredByEvent=\"true\"><startEvent id=\"deadline\" isInterrupting=\""
                + interrupting + "\">" + TIMER + "</startEvent>" + Models.userTask("cancelled")
                + Models.flow("deadline", "cancelled") + "</subProcess>";
    }

    private static String catchTimer(String after) {
        return "<intermediateCatchEvent id=\"deadline\">" + TIMER + "</intermediateCatchEvent>"
                + Models.userTask("cancelled") + Models.flow(after, "deadline") + Models.flow("deadline", "cancelled");
    }

    @Test
    void aWaitMayUseOnlySomeOfItsEventsParameters() {
        orders.deployChannel(
                "transfer",
                "{}",
                event -> "{\"key\": \"transfer\", \"name\": \"Transfer\", \"payload\": ["
                        + "{\"name\": \"auftragId\", \"type\": \"string\", \"correlationParameter\": true},"
                        + "{\"name\": \"bank\", \"type\": \"string\", \"correlationParameter\": true}]}");
        lab.node.deployProcess(Models.definitions("transfer", withDeadline(receive("transfer"), PAID)));
        assertOnlyThePaidOrderIsHeld("transfer", "a,b=1", "{\"auftragId\": \"a,b=1\", \"bank\": \"x\"}");
    }

    @Test
    void aPlainBpmnMessageHoldsItsTimer() {
        lab.messageChannel("plain", "plain", "{}");
        lab.deployWithMessage(
                "plain",
                Models.chainOf("<eventBasedGateway id=\"race\"/>", Models.catchMessage("wait"), PAID)
                        + catchTimer("race"));
        assertOnlyThePaidOrderIsHeld("plain", "plainOrder", Models.completion("plainOrder", 1));
    }

    private void assertOnlyThePaidOrderIsHeld(String name, String key, String body) {
        orders.awaitConsumer(name, State.RUNNING);
        orders.pause(name, DELIVERY);
        String paid = lab.startOrder(name, key);
        String unpaid = lab.startOrder(name, key + "2");
        lab.inbox.messageInState(lab.publish(name, body), "OPEN");
        orders.pass(paid, unpaid);

        orders.awaitHeld(paid, Cause.MESSAGE);
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        orders.resume(name);
        assertThat(orders.outcome(paid)).containsExactly("paid");
    }

    @Test
    void aMessageHoldsNoTimerOfAnotherTenant() {
        lab.server.createTopic("shared");
        lab.server.createSubscription("shared-sub", "shared");
        String model = Models.definitions("shop", withDeadline(receive("shared"), PAID));
        Map<String, String> instances = new LinkedHashMap<>();
        for (String tenant : List.of("north", "south")) {
            lab.node
                    .events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString("shared.event", Models.event("shared"))
                    .deploy();
            lab.node
                    .engine
                    .getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString("shop.bpmn20.xml", model)
                    .deploy();
            instances.put(
                    tenant,
                    lab.node
                            .engine
                            .getRuntimeService()
                            .startProcessInstanceByKeyAndTenantId("shop", Map.of("auftragId", "4711"), tenant)
                            .getId());
        }
        lab.node.deployEvents(Map.of(
                "shared.channel",
                Models.channel(
                        "shared",
                        "shared-sub",
                        "{}",
                        "{\"fixedValue\": \"shared\"}",
                        ", \"tenantIdAttribute\": \"tenant\"")));
        orders.awaitConsumer("shared", State.RUNNING);
        orders.pause("shared", DELIVERY);
        lab.inbox.messageInState(
                lab.publish("shared", ByteString.copyFromUtf8(Models.completion("4711", 1)), Map.of("tenant", "north")),
                "OPEN");

        orders.pass(instances.get("north"), instances.get("south"));

        orders.awaitHeld(instances.get("north"), Cause.MESSAGE);
        assertThat(orders.outcome(instances.get("south"))).containsExactly("cancelled");
        orders.resume("shared");
        assertThat(orders.outcome(instances.get("north"))).containsExactly("paid");
    }

    @Test
    void aFailingMessageHoldsItsTimerUntilItIsDeliveredOrDiscarded() {
        failing.addAll(List.of("recovers", "hopeless"));
        String recovers = lab.startOrder("booked", "recovers");
        String hopeless = lab.startOrder("booked", "hopeless");
        orders.pay("payment", "recovers");
        String message = orders.pay("payment", "hopeless");
        eventually("both steps to fail", () -> begun.containsAll(failing));
        orders.pass(recovers, hopeless);
        orders.awaitHeld(recovers, Cause.MESSAGE);
        orders.awaitHeld(hopeless, Cause.MESSAGE);

        failing.remove("recovers");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED' where MESSAGE_ID_ = '" + message + "'");

        assertThat(orders.outcome(recovers)).containsExactly("paid");
        assertThat(orders.outcome(hopeless)).containsExactly("cancelled");
    }

    @Test
    void aParkedMessageHoldsItsTimerUntilItIsDeliveredOrDiscarded() {
        orders.deploy("parked", "{\"parking\": {\"onArrival\": true}}");
        String retried = lab.startOrder("parked", "retried");
        String discarded = lab.startOrder("parked", "discarded");
        String unpaid = lab.startOrder("parked", "unpaid");
        long toRetry = lab.inbox
                .messageInState(orders.pay("parked", "retried"), "PARKED")
                .id();
        long toDiscard = lab.inbox
                .messageInState(orders.pay("parked", "discarded"), "PARKED")
                .id();

        orders.pass(retried, discarded, unpaid);

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(orders.awaitHeld(retried, Cause.PARKED).row()).isEqualTo(toRetry);
        assertThat(orders.awaitHeld(discarded, Cause.PARKED).row()).isEqualTo(toDiscard);
        orders.retry(toRetry);
        orders.discard(toDiscard);
        assertThat(orders.outcome(retried)).containsExactly("paid");
        assertThat(orders.outcome(discarded)).containsExactly("cancelled");
    }

    @Test
    void aParkedMessageHoldsNoTimerOfAWaitThatBeganAfterItsTimeToLive() {
        orders.deploy("expiring", "{}");
        orders.deploy("stale", "{\"parking\": {\"onArrival\": true}}");
        lab.inbox.messageInState(orders.pay("stale", "recent"), "PARKED");
        lab.inbox.age(
                lab.inbox.messageInState(orders.pay("stale", "old"), "PARKED").messageId(), Duration.ofDays(8));
        String expired = lab.inbox
                .messageInState(orders.pay("expiring", "expired"), "WAITING")
                .messageId();
        lab.inbox.age(expired, Duration.ofDays(8));
        lab.inbox.messageInState(expired, "PARKED");
        String recent = lab.startOrder("stale", "recent");
        String old = lab.startOrder("stale", "old");
        String returning = lab.startOrder("expiring", "expired");

        orders.pass(recent, old, returning);

        assertThat(orders.outcome(old)).containsExactly("cancelled");
        assertThat(orders.outcome(returning)).containsExactly("cancelled");
        orders.discard(
                Objects.requireNonNull(orders.awaitHeld(recent, Cause.PARKED).row()));
        assertThat(orders.outcome(recent)).containsExactly("cancelled");
    }

    @Test
    void aLeftoverHoldsNoTimerOfTheNewInstance() {
        orders.deploy("reused", "{}");
        lab.startOrder("reused", "customer");
        lab.inbox.messageInState(orders.pay("reused", "customer"), "DONE");
        String stray = lab.inbox
                .messageInState(orders.payLate("reused", "customer"), "WAITING")
                .messageId();
        String next = lab.startOrder("reused", "customer");
        assertThat(lab.inbox.messageInState(stray, "PARKED").reason()).isEqualTo("LEFTOVER");

        orders.pass(next);

        assertThat(orders.outcome(next)).containsExactly("cancelled");
    }

    @Test
    void aHeldBackMessageHoldsItsTimer() {
        lab.node.deployEvents(
                Map.of("strictPaid.event", Models.event("strictPaid"), "note.event", Models.event("note")));
        lab.channel("strict", "{\"order\": \"strict\"}", "{\"jsonField\": \"type\"}");
        lab.node.deployProcess(Models.definitions("strict", withDeadline(receive("strictPaid"), PAID)));
        String paid = lab.startOrder("strict", "4711");
        String unpaid = lab.startOrder("strict", "4712");
        String body = "{\"type\": \"%s\", \"auftragId\": \"4711\"}";
        long note = lab.inbox
                .messageInState(lab.publish("strict", body.formatted("note")), "WAITING")
                .id();
        InboxTable.Row payment =
                lab.inbox.messageInState(lab.publish("strict", body.formatted("strictPaid")), "WAITING");
        assertThat(payment.reason()).isEqualTo("HELD_BACK");

        orders.pass(paid, unpaid);

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(orders.awaitHeld(paid, Cause.MESSAGE).row()).isEqualTo(payment.id());
        orders.discard(note);
        assertThat(orders.outcome(paid)).containsExactly("paid");
    }

    @Test
    void rowsOfAnEarlierReleaseHoldTheirTimersWithoutAMatchKey() {
        orders.deploy("earlier", "{}");
        orders.pause("earlier", DELIVERY);
        String open = lab.startOrder("earlier", "open");
        String parked = lab.startOrder("earlier", "parked");
        String unpaid = lab.startOrder("earlier", "unpaid");
        lab.inbox.messageInState(orders.pay("earlier", "open"), "OPEN");
        long row = lab.inbox
                .messageInState(orders.pay("earlier", "parked"), "OPEN")
                .id();
        orders.park(row);
        assertThat(lab.inbox.sql("update FLW_PUBSUB_INBOX set MATCH_KEY_ = null where CHANNEL_KEY_ = 'earlier'"))
                .isEqualTo(2);

        // The first search has the keys filled in.
        assertThat(new TestKitAccess(lab.node.pubsub).holdsTimer(timerOf(open))).isTrue();
        orders.pass(open, parked, unpaid);

        orders.awaitHeld(open, Cause.MESSAGE);
        orders.awaitHeld(parked, Cause.PARKED);
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        orders.resume("earlier");
        orders.retry(row);
        assertThat(orders.outcome(open)).containsExactly("paid");
        assertThat(orders.outcome(parked)).containsExactly("paid");
    }

    @Test
    void aLookUpsMessageHoldsTheTimerWhereItIsAwaited() {
        orders.deployLookup("lookedUp", "{}");
        orders.pause("lookedUp", DELIVERY);
        String byVariable = lab.startOrder("lookedUp", "byVariable");
        String unpaid = lab.startOrder("lookedUp", "unpaidAtLookUp");
        String late = lab.startOrder("lookedUp", "lateAtLookUp");
        lab.inbox.messageInState(orders.pay("lookedUp", "byVariable"), "OPEN");

        orders.pass(byVariable, unpaid, late);
        lab.inbox.messageInState(orders.payLate("lookedUp", "lateAtLookUp"), "OPEN");

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(orders.outcome(late)).containsExactly("cancelled");
        orders.awaitHeld(byVariable, Cause.MESSAGE);
        orders.resume("lookedUp");
        assertThat(orders.outcome(byVariable)).containsExactly("paid");
    }

    @Test
    void anEarlyMessageOfALookUpHoldsItsTimerUntilItWasOfferedAgain() {
        orders.deployLookup("polled", "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}");
        declined.add("declined");
        String early = lab.inbox
                .messageInState(orders.pay("polled", "early"), "WAITING")
                .messageId();
        String useless = lab.inbox
                .messageInState(orders.pay("polled", "declined"), "WAITING")
                .messageId();
        String paid = lab.startOrder("polled", "early");
        String unpaid = lab.startOrder("polled", "declined");

        orders.pass(paid, unpaid);

        orders.awaitHeld(paid, Cause.MESSAGE);
        orders.awaitHeld(unpaid, Cause.MESSAGE);
        lab.inbox.age(early, Duration.ofHours(1));
        assertThat(orders.outcome(paid)).containsExactly("paid");
        // What an offer leaves behind, an hour after the due date.
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = NEXT_ATTEMPT_ + interval '1' hour where MESSAGE_ID_ = '"
                        + useless + "'");
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
    }

    @Test
    void aLatePaymentYieldsToATimerThatAPauseHolds() {
        orders.deployChannel("withdrawal", "{}", event -> event);
        lab.node.deployProcess(Models.definitions(
                "withdrawable",
                withDeadline(receive("payment"), PAID) + "<boundaryEvent id=\"withdrawn\" attachedToRef=\"wait\">"
                        + Models.eventOf("withdrawal") + "</boundaryEvent>"));
        String timely = lab.startOrder("withdrawable", "justInTime");
        String late = lab.startOrder("withdrawable", "justTooLate");
        orders.pause("withdrawal", CONSUMPTION);
        orders.pause("payment", DELIVERY);
        lab.inbox.messageInState(orders.pay("payment", "justInTime"), "OPEN");
        orders.pass(timely, late);
        orders.awaitHeld(timely, Cause.PAUSE);
        orders.awaitHeld(late, Cause.PAUSE);
        orders.resume("payment");

        String payment = orders.awaitYielding(orders.payLate("payment", "justTooLate"));

        assertThat(orders.outcome(timely)).containsExactly("paid");
        orders.resume("withdrawal");
        assertThat(orders.outcome(late)).containsExactly("cancelled");
        assertThat(lab.inbox.messageInState(payment, "WAITING").reason()).isEqualTo("NO_MATCH");
    }

    @Test
    void aNodeRecordsThatItRunsAnExecutor() {
        Callable<Announcement> read = () ->
                jobs.executeCommand(command -> InboxSession.of(command).timers().announcement("pubsub.timers.process"));
        await().atMost(Duration.ofMinutes(1)).until(read, Objects::nonNull);
        lab.database.update("update ACT_GE_PROPERTY set VALUE_ = '0' where NAME_ = 'pubsub.timers.process'");

        Announcement renewed = await().atMost(Duration.ofMinutes(1))
                .until(read, last -> !last.at().equals("0"));

        assertThat(renewed.now() - Long.parseLong(renewed.at())).isBetween(0L, 60_000_000L);
    }

    @Test
    void theMessageThatHoldsATimerPassesALateOneOfItsLane() {
        orders.deployChannel("lane", "{}", event -> event);
        lab.node.deployProcess(Models.chain("inLane", receive("lane")));
        lab.node.deployProcess(Models.definitions(
                "lane",
                withDeadline(
                        "<callActivity id=\"wait\" calledElement=\"inLane\" flowable:inheritVariables=\"true\"/>",
                        PAID)));
        String instance = lab.startOrder("lane", "4711");
        orders.pause("lane", DELIVERY);
        InboxTable.Row timely = lab.inbox.messageInState(orders.pay("lane", "4711"), "OPEN");
        orders.park(timely.id());
        orders.resume("lane");
        orders.pass(instance);
        orders.awaitHeld(instance, Cause.PARKED);
        String late = orders.awaitYielding(orders.payLate("lane", "4711"));

        orders.retry(timely.id());

        lab.inbox.messageInState(timely.messageId(), "DONE");
        assertThat(orders.outcome(instance)).containsExactly("paid");
        lab.inbox.messageInState(late, "WAITING");
    }

    @Test
    void aTimerThatIsFiredByHandIsNotHeld() {
        orders.pause("payment", DELIVERY);
        String early = lab.startOrder("payment", "firedEarly");
        String held = lab.startOrder("payment", "firedInHold");
        lab.inbox.messageInState(orders.pay("payment", "firedEarly"), "OPEN");
        lab.inbox.messageInState(orders.pay("payment", "firedInHold"), "OPEN");
        orders.pass(held);

        jobs.moveTimerToExecutableJob(timerOf(early));
        jobs.executeJob(orders.awaitHeld(held, Cause.MESSAGE).job());

        assertThat(orders.outcome(early)).containsExactly("cancelled");
        assertThat(orders.outcome(held)).containsExactly("cancelled");
        orders.resume("payment");
    }

    @Test
    void withAckAfterCorrelationAnyPauseAndBusyWorkersHoldButAFailingMessageDoesNot() {
        orders.deployChannel("direct", "{\"ack\": \"afterCorrelation\"}", event -> event);
        lab.node.deployProcess(
                Models.definitions("direct", withDeadline(receive("direct"), Models.service("book", "book"), PAID)));
        String paid = lab.startOrder("direct", "directPaid");
        String unpaid = lab.startOrder("direct", "directUnpaid");
        lab.startOrder("direct", "directFailing");
        lab.startOrder("direct", "directSlow");
        failing.add("directFailing");
        slow.put("directSlow", new CountDownLatch(1));
        orders.pause("direct", DELIVERY);
        orders.awaitConsumer("direct", State.PAUSED);
        List.of("directSlow", "directPaid", "directFailing").forEach(order -> orders.pay("direct", order));
        orders.pass(paid, unpaid);
        orders.awaitHeld(paid, Cause.PAUSE);

        orders.resume("direct");
        assertThat(orders.outcome(paid)).containsExactly("paid");
        orders.awaitHeld(unpaid, Cause.BACKLOG);
        slow.get("directSlow").countDown();

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        failing.remove("directFailing");
    }

    private String timerOf(String instance) {
        Job timer = jobs.createTimerJobQuery().processInstanceId(instance).singleResult();
        return timer.getId();
    }
}
