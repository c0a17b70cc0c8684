package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.MessagePreview;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code TestInbox.awaitIdle} and {@code TestInbox.resetWithInstances}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TestInboxContract {

    private static final String ASYNC =
            "<serviceTask id=\"check\" flowable:async=\"true\" flowable:delegateExpression=\"${slow}\"/>";

    private final Semaphore entered = new Semaphore(0);
    private final Semaphore gate = new Semaphore(0);
    private final Lab lab;
    private final ProcessEngine engine;
    private final TestInbox inbox;

    TestInboxContract(TestDatabase kind) {
        JavaDelegate slow = execution -> work();
        JavaDelegate failing = execution -> {
            throw new IllegalStateException("The step fails");
        };
        ReceiverLookup lookup = this::findReceiveTask;
        lab = Lab.start(kind, Map.of("slow", slow, "failing", failing, "lookup", lookup));
        lookupChannel("signatures", "PT1H");
        lookupChannel("eager", "PT0.001S");
        lab.channel("orders", "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}");
        lab.node.deployEvents(Map.of("cancelled.event", Models.event("cancelled")));
        lab.channel("cancellations", "{}", "{\"fixedValue\": \"cancelled\"}");
        lab.server.createTopic("audit");
        engine = lab.node.engine;
        inbox = new TestInbox(lab.server, engine.getProcessEngineConfiguration().getDataSource());
        lab.node
                .deployProcess(Models.chain("async", ASYNC, Models.catchEvent("wait"), Models.userTask("done")))
                .deployProcess(Models.chain("fails", Models.catchEvent("wait"), Models.service("step", "failing")))
                .deployProcess(Models.chain(
                        "timer",
                        "<intermediateCatchEvent id=\"deadline\"><timerEventDefinition>"
                                + "<timeDuration>PT1H</timeDuration></timerEventDefinition></intermediateCatchEvent>"))
                .deployProcess(Models.definitions(
                        "deadline",
                        Models.chainOf(Subscriptions.await("wait", "orderCompleted"), Models.service("step", "failing"))
                                + Subscriptions.timeout("overdue", "wait", "P14D")
                                + Subscriptions.interruption("cancel", "wait", "cancelled")
                                + Models.userTask("cancelled")
                                + Models.flow("overdue", "cancelled")
                                + Models.flow("cancel", "cancelled")))
                .deployProcess(Models.chain("caller", "<callActivity id=\"call\" calledElement=\"timer\"/>"))
                .deployProcess(Models.chain(
                        "signing",
                        "<receiveTask id=\"first\"/>",
                        ASYNC,
                        "<receiveTask id=\"second\"/>",
                        Models.userTask("done")));
    }

    private void lookupChannel(String key, String backoff) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key, key);
        String policy = "{'retry': {'initialDelay': '%1$s', 'maxDelay': '%1$s'}}".formatted(backoff);
        String file = Models.channel(
                key, key, policy, "{'fixedValue': 'orderCompleted'}", ", 'receiverDelegateExpression': '${lookup}'");
        lab.node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
    }

    /** Finds the receive task whose id is the message's correlation key. */
    private Optional<Delivery> findReceiveTask(ReceivedMessage message) {
        RuntimeService runtime = lab.node.engine.getRuntimeService();
        return Optional.ofNullable(runtime.createExecutionQuery()
                        .activityId((String) message.fields().get("auftragId"))
                        .singleResult())
                .map(waiting ->
                        Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
    }

    private String publishEarly(String channel, String receiveTask) {
        String message = lab.publish(channel, Models.completion(receiveTask, 1));
        inbox.awaitState(message, "WAITING");
        return message;
    }

    private void work() {
        entered.release();
        gate.acquireUninterruptibly();
        lab.server.publish("audit", "checked");
    }

    @AfterEach
    void reset() {
        inbox.resetWithInstances();
        entered.drainPermits();
    }

    @AfterAll
    void stop() {
        gate.release(100);
        lab.close();
    }

    private String publish(String order) {
        return lab.publishNew("orders", Models.completion(order, 1));
    }

    private void awaitRunningJob() {
        assertThat(Uninterruptibles.tryAcquireUninterruptibly(entered, Duration.ofMinutes(1)))
                .isTrue();
    }

    @Test
    void awaitIdleWaitsForARunningAsyncStepAndTheDeliveryThatFollowsIt() {
        String instance = lab.startOrder("async", "1");
        String message = publish("1");
        inbox.awaitState(message, "WAITING");
        assertThatThrownBy(() -> inbox.withTimeout(Duration.ZERO).awaitIdle())
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("running jobs: 1", "check", instance);

        gate.release();
        inbox.awaitIdle();

        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void awaitIdleTimesOutWhileAWaitingMessageHasAReceiverButIsNotDeliveredYet() {
        String message = publish("2");
        inbox.awaitState(message, "WAITING");
        lab.node.pubsub.stop();
        try {
            lab.startOrder("fails", "2");

            assertThatThrownBy(() -> inbox.withTimeout(Duration.ZERO).awaitIdle())
                    .hasMessageContainingAll("have a receiver now", message);
        } finally {
            lab.node.pubsub.start();
        }
    }

    @Test
    void awaitIdleIgnoresWaitingAndParkedMessagesAndFutureRetriesAndTimers() {
        lab.startOrder("timer", "3");
        lab.startOrder("fails", "3");
        String failing = publish("3");
        String behindIt = publish("3");
        String early = publish("unknown");
        String broken = lab.publish("orders", "not JSON");

        inbox.awaitIdle();

        TestInbox now = inbox.withTimeout(Duration.ZERO);
        assertThat(now.awaitState(failing, "OPEN").reason()).isEqualTo("PROCESS_FAILED");
        now.awaitState(behindIt, "OPEN");
        now.awaitState(early, "WAITING");
        now.awaitState(broken, "PARKED");
    }

    /** Contains the snippet of {@code docs/testing.md}. */
    @Test
    void awaitIdleWaitsForATimerThatTheTestHasMadeDue() {
        lab.startOrder("timer", "due");

        inbox.awaitIdle();
        var jobs = engine.getManagementService();
        var timer = jobs.createTimerJobQuery().elementId("deadline").singleResult();
        jobs.moveTimerToExecutableJob(timer.getId());
        inbox.awaitIdle();

        assertThat(engine.getRuntimeService().createProcessInstanceQuery().count())
                .isZero();
    }

    @Test
    void aDeadlineFiresIfTheTestMovesTheEnginesClockToIt() {
        String instance = lab.startOrder("deadline", "moved");

        atDeadline(() -> {
            inbox.awaitIdle();

            assertThat(lab.tasks(instance)).isOne();
        });
    }

    @Test
    void aTimerThatAFailingMessageHoldsDelaysNeitherAwaitIdleNorAReset() {
        lab.startOrder("deadline", "held");
        String failing = publish("held");
        inbox.awaitIdle();

        atDeadline(() -> {
            inbox.awaitIdle();

            assertThat(inbox.awaitState(failing, "OPEN").reason()).isEqualTo("PROCESS_FAILED");
            assertThat(lab.database.count("ACT_RU_JOB", "LOCK_OWNER_ = 'pubsub-timer-hold'"))
                    .isOne();

            inbox.resetWithInstances();

            assertThat(lab.database.count("ACT_RU_JOB", "1 = 1")).isZero();
        });
    }

    /** Stops the engine's clock at the only timer's due date, and spares the test the wait for the executor's poll. */
    private void atDeadline(Runnable test) {
        var clock = engine.getProcessEngineConfiguration().getClock();
        var timer = engine.getManagementService().createTimerJobQuery().singleResult();
        engine.getManagementService().executeCommand(command -> {
            clock.setCurrentTime(timer.getDuedate());
            return engine.getManagementService().moveTimerToExecutableJob(timer.getId());
        });
        try {
            test.run();
        } finally {
            clock.reset();
        }
    }

    @Test
    void awaitIdleReturnsIfAMessageYieldsToAFailingOne_andWaitsOnceThatIsGone() {
        String instance = lab.startOrder("deadline", "yields");
        String failing = publish("yields");
        inbox.awaitIdle();
        String cancellation = lab.publish("cancellations", Models.completion("yields", 1));

        inbox.awaitIdle();

        assertThat(inbox.awaitState(cancellation, "OPEN").reason()).isEqualTo("YIELDING");

        // By SQL, so that nothing wakes the cancellation.
        lab.database.update("delete from FLW_PUBSUB_INBOX where MESSAGE_ID_ = '" + failing + "'");
        inbox.awaitIdle();

        assertThat(lab.tasks(instance)).isOne();
    }

    /** The keys differ, so the first delivery does not make the plugin offer the second message. */
    @ParameterizedTest
    @ValueSource(strings = {"signatures", "eager"})
    void awaitIdleOffersEarlyMessagesToTheirLookupUntilNoneIsDelivered(String channel) {
        String second = publishEarly(channel, "second");
        String first = publishEarly(channel, "first");
        String unwanted = publishEarly(channel, "nobody");
        String instance = lab.startOrder("signing", "6");
        gate.release();

        inbox.awaitIdle();

        assertThat(lab.tasks(instance)).isOne();
        inbox.withTimeout(Duration.ZERO).awaitState(first, "DONE");
        inbox.withTimeout(Duration.ZERO).awaitState(second, "DONE");
        assertThat(inbox.awaitOutcome(unwanted).reason()).isEqualTo("NO_MATCH");
    }

    @Test
    void awaitIdleEndsAlthoughUnwantedMessagesAreAlwaysDue() {
        List<String> unwanted = IntStream.range(0, 5)
                .mapToObj(key -> lab.publish("eager", Models.completion("nobody" + key, 1)))
                .toList();

        inbox.awaitIdle();

        unwanted.forEach(message -> inbox.awaitState(message, "WAITING"));
    }

    @Test
    void awaitIdleNamesAMessageThatItsLookupHasNotSeenAgain() {
        String message = publishEarly("signatures", "first");
        lab.node.pubsub.stop();
        try {
            assertThatThrownBy(() -> inbox.withTimeout(Duration.ZERO).awaitIdle())
                    .hasMessageContainingAll("look-up", message);
        } finally {
            lab.node.pubsub.start();
        }
    }

    @Test
    void awaitIdleIgnoresTheEarlyMessagesOfAPausedLookupChannel() {
        String message = publishEarly("signatures", "first");
        ChannelId channel = new ChannelId("signatures", "");
        lab.node.pubsub.inbox().pause(channel, ChannelPause.Scope.DELIVERY, "operator", "maintenance");
        try {
            lab.startOrder("signing", "7");

            inbox.awaitIdle();

            inbox.withTimeout(Duration.ZERO).awaitState(message, "WAITING");
        } finally {
            lab.node.pubsub.inbox().resume(channel, "operator", null);
        }
    }

    @Test
    void aPreviewForALookupChannelHasNeitherAProblemNorReceivers() {
        lab.startOrder("fails", "8");

        MessagePreview preview = inbox.preview("signatures", Models.completion("8", 1), Map.of());

        assertThat(preview.problem()).isNull();
        assertThat(preview.events().get(0).receivers()).isEmpty();
        assertThat(inbox.preview("orders", Models.completion("8", 1), Map.of())
                        .events()
                        .get(0)
                        .receivers())
                .hasSize(1);
    }

    @Test
    void awaitIdleFailsAndNamesAPubSubSubscriptionThatHasMessagesButNoConsumer() {
        lab.server.createTopic("unread");
        lab.server.createSubscription("unread-sub", "unread");
        lab.publish("unread", "{}");

        assertThatThrownBy(() -> inbox.withTimeout(Duration.ZERO).awaitIdle())
                .hasMessageContaining("unread-sub: 1, and no client is connected");
    }

    @Test
    void resetWithInstancesWaitsForARunningJobAndThenRemovesAllTestData() throws Exception {
        Map<String, Long> before =
                RowCounts.ofData(engine.getManagementService().getTableCount());
        lab.startOrder("caller", "4");
        lab.startOrder("async", "4");
        publish("5");
        awaitRunningJob();
        assertThatThrownBy(() -> inbox.withTimeout(Duration.ZERO).resetWithInstances())
                .hasMessageContaining("at check is still running");

        CompletableFuture<Void> reset = CompletableFuture.runAsync(inbox::resetWithInstances);
        gate.release();
        reset.get(1, TimeUnit.MINUTES);

        assertThat(RowCounts.ofData(engine.getManagementService().getTableCount()))
                .isEqualTo(before);
        assertThat(lab.server.published("audit")).isEmpty();
    }

    @Test
    void resetKeepsWatchingWhileAJobRuns_becauseTheJobMayPublish() {
        lab.startOrder("async", "6");
        inbox.awaitState(publish("7"), "WAITING");
        awaitRunningJob();

        Stopwatch watching = Stopwatch.createStarted();
        inbox.reset();
        gate.release();

        assertThat(watching.elapsed()).isGreaterThan(Duration.ofMillis(900));
    }

    @Test
    void resetWithInstancesFailsIfNoRunningEngineUsesTheDataSource() {
        assertThatThrownBy(new TestInbox(lab.server, lab.database.pool())::resetWithInstances)
                .hasMessageContaining("No running engine has this data source");
    }
}
