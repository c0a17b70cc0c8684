package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.lab.CommitBarrier;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.OtherNode;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A delivery throws a signal that ends a branch of other instances, which may be busy. */
@Tag("nothing-stops-the-rest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LateLockContract {
    private static final String SIGNAL = "<signalEventDefinition flowable:signalExpression='${signal}'/>";
    private static final String TO_LISTENERS = "toListeners";

    private final TestDatabase kind;
    private final CommitBarrier slowStep = new CommitBarrier();
    private final TokenQueryBarrier tokenQuery = new TokenQueryBarrier();
    private final Attempts attempts = new Attempts();
    private final Multiset<String> bookings = ConcurrentHashMultiset.create();
    private volatile long lastBooking;
    private Lab lab;

    LateLockContract(TestDatabase kind) {
        this.kind = kind;
    }

    @BeforeAll
    void start() {
        JavaDelegate book = execution -> {
            String key = execution.getVariable("auftragId", String.class);
            bookings.add(key);
            lastBooking = System.nanoTime();
            if (key.startsWith("slow")) {
                slowStep.execute(execution);
            }
        };
        lab = Lab.start(kind.create(), Map.of("book", book), settings -> settings, attempts::watch);
        tokenQuery.watch(lab.node);
        lab.channel("payments", "{}");
        String paid = Models.catchEvent("paid", "orderCompleted");
        String booking = Models.service("book", "book");
        String signal = "<intermediateThrowEvent id=\"throw\">" + SIGNAL + "</intermediateThrowEvent>";
        String branch = "<intermediateCatchEvent id='catch'>" + SIGNAL + "</intermediateCatchEvent>"
                + Models.flow("start", "catch");
        String listener = Models.userTask("watch") + Models.flow("start", "watch")
                + "<subProcess id='onSignal' triggeredByEvent='true'><startEvent id='hear' isInterrupting='false'>"
                + SIGNAL.replace("${signal}", TO_LISTENERS)
                + "</startEvent><endEvent id='heard'/>" + Models.flow("hear", "heard") + "</subProcess>";
        lab.node
                .deployProcess(Models.chain("unrelated", paid, booking))
                .deployProcess(Models.chain("sender", paid, booking, signal))
                .deployProcess(
                        Models.definitions("order", Models.chainOf(paid, booking, Models.userTask("ship")) + branch))
                .deployProcess(Models.definitions("lastBranches", Models.chainOf(paid, booking) + branch))
                .deployProcess(Models.definitions("listening", Models.chainOf(paid, booking, signal) + listener));
    }

    @AfterEach
    void release() {
        slowStep.open();
        tokenQuery.open();
        bookings.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aSignalToTwentyOrdersOfWhichOneIsSlowHoldsUpNoOtherOrder() {
        List<String> others = startAll("order", "other", 19, "toTwenty");
        startOne("order", "slowOfTwenty", "toTwenty");
        startOne("sender", "toTwenty", "toTwenty");
        String slow = paySlowly("slowOfTwenty");

        String signal = pay("toTwenty");
        Lab.eventually("the signal's delivery to begin", () -> bookings.contains("toTwenty"));
        payAndAwait(others);
        awaitDone(signal);

        slowStep.open();
        awaitDone(slow);
        assertThat(bookings).hasSize(21).doesNotHaveDuplicates();
    }

    @Test
    void tenSignalsToABusyInstanceHoldUpNoUnrelatedProcess() {
        startOne("listening", "slowListener", TO_LISTENERS);
        List<String> senders = startAll("sender", "toBusy", 10, TO_LISTENERS);
        List<String> unrelated = startAll("unrelated", "unrelated", 10, "");
        String slow = paySlowly("slowListener");

        List<String> signals = senders.stream().map(this::pay).toList();
        payAndAwait(unrelated);
        signals.forEach(this::awaitDone);

        slowStep.open();
        awaitDone(slow);
        assertThat(bookings).hasSize(21).doesNotHaveDuplicates();
    }

    /** The closed barrier would hold a delivery that has asked for a late lock. */
    @Test
    void tenOrdersThatHearEachOthersSignalsTakeNoLateLockAndBookOnce() {
        List<String> orders = startAll("listening", "mutual", 10, TO_LISTENERS);
        tokenQuery.close();

        payAndAwait(orders);

        assertThat(bookings).containsExactlyInAnyOrderElementsOf(orders);
    }

    @Test
    void aSignalWaitsBrieflyForAnotherNodeAndThenGoesOn() {
        String order = startOne("order", "elsewhere", "toOtherNode");
        startOne("sender", "toOtherNode", "toOtherNode");
        tokenQuery.close();

        OtherNode.holdLock(lab.node.engine, order, () -> {
            String signal = pay("toOtherNode");
            awaitEndOfLockWait();
            tokenQuery.open();
            awaitDone(signal);
        });

        assertThat(bookings).containsExactly("toOtherNode");
        assertThat(lab.node.engine.getRuntimeService().getActiveActivityIds(order))
                .containsExactly("paid");
    }

    @Test
    void aSignalThatEndsABranchInTwentySubProcessesWaitsForTheirInstanceOnce() {
        lab.node.deployProcess(Models.chain(
                "parcels",
                """
                <subProcess id="parcel">
                  <multiInstanceLoopCharacteristics isSequential="false"><loopCardinality>20</loopCardinality></multiInstanceLoopCharacteristics>
                  <startEvent id="begin"/>
                  <userTask id="pack"/>
                  <intermediateCatchEvent id="catch">%s</intermediateCatchEvent>
                  <sequenceFlow sourceRef="begin" targetRef="pack"/>
                  <sequenceFlow sourceRef="begin" targetRef="catch"/>
                </subProcess>
                """
                        .formatted(SIGNAL)));
        String order = startOne("parcels", "parcels", "toParcels");
        startOne("sender", "toParcels", "toParcels");
        LateLockCounter lateLock = new LateLockCounter(lab.node);

        OtherNode.holdLock(lab.node.engine, order, () -> awaitDone(pay("toParcels")));

        assertThat(lateLock.attempts()).as("polls within one wait").isBetween(1, 5);
        assertThat(lab.node.engine.getRuntimeService().getActiveActivityIds(order))
                .doesNotContain("catch");
        assertThat(lab.tasks(order)).isEqualTo(20);
    }

    @Test
    void theOrderEndsIfItsPaymentCommitsWhileTheSignalWaits() {
        String order = startOne("lastBranches", "slowPayment", "second");
        startOne("sender", "second", "second");
        String payment = paySlowly("slowPayment");
        tokenQuery.close();
        String signal = pay("second");
        awaitEndOfLockWait();

        slowStep.open();
        awaitDone(payment);
        tokenQuery.open();

        awaitDone(signal);
        assertEnded(order);
    }

    @Test
    void theOrderEndsIfItsPaymentArrivesWhileTheSignalCommits() {
        String order = startOne("lastBranches", "postponed", "first");
        startOne("sender", "slowSignal", "first");
        String signal = paySlowly("slowSignal");
        String payment = pay("postponed");
        Lab.eventually("the payment to be postponed", () -> attempts.steppedAside.contains(payment));

        slowStep.open();

        awaitDone(signal);
        awaitDone(payment);
        assertEnded(order);
        assertThat(bookings).containsExactlyInAnyOrder("slowSignal", "postponed");
    }

    private void awaitEndOfLockWait() {
        Lab.eventually("the signal's query for a token", tokenQuery::isReached);
        assertThat(Duration.ofNanos(System.nanoTime() - lastBooking)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
    }

    private void assertEnded(String instance) {
        assertThat(lab.database.count("ACT_RU_EXECUTION", "PROC_INST_ID_ = '" + instance + "'"))
                .isZero();
    }

    private String startOne(String process, String key, String signal) {
        return lab.startProcess(process, Map.of("auftragId", key, "signal", signal));
    }

    /** Returns the keys of the new instances. */
    private List<String> startAll(String process, String keyPrefix, int count, String signal) {
        List<String> keys =
                IntStream.range(0, count).mapToObj(i -> keyPrefix + i).toList();
        keys.forEach(key -> startOne(process, key, signal));
        return keys;
    }

    private String pay(String key) {
        return lab.publish("payments", Models.completion(key, 1));
    }

    private String paySlowly(String key) {
        slowStep.close();
        String message = pay(key);
        Lab.eventually("the slow step", () -> slowStep.arrivals() == 1);
        return message;
    }

    private void payAndAwait(List<String> keys) {
        List<String> messages = keys.stream().map(this::pay).toList();
        messages.forEach(this::awaitDone);
    }

    private void awaitDone(String message) {
        lab.inbox.messageInState(message, "DONE");
    }
}
