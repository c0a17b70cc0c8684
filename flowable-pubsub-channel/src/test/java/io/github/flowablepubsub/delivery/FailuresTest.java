package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.FlowableUnrecoverableJobException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how a failed delivery is handled, depending on whether the process, the infrastructure or a concurrent
 * transaction caused the failure.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("rejection-is-an-outcome")
@Tag("spring-boot")
class FailuresTest {

    private static final String QUICK = "\"retry\": {\"initialDelay\": \"PT0.05S\", \"maxDelay\": \"PT0.2S\"%s}";

    /** Makes the backoff so long that a message is retried only when the test has aged it. */
    private static final String HOURLY =
            "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\", \"giveUpAfter\": \"PT10H\"}}";

    private final Work work = new Work();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("work", work));

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    /** A service task that fails a given number of times for an order, and counts its runs. */
    private static final class Work implements JavaDelegate {
        private final Map<String, AtomicInteger> runs = new ConcurrentHashMap<>();
        private final Map<String, Supplier<Throwable>> failures = new ConcurrentHashMap<>();
        private final Map<String, Integer> times = new ConcurrentHashMap<>();
        private final CountDownLatch blocked = new CountDownLatch(1);
        private final CountDownLatch goOn = new CountDownLatch(1);

        void fail(String auftragId, int count, Supplier<Throwable> failure) {
            times.put(auftragId, count);
            failures.put(auftragId, failure);
        }

        int runs(String auftragId) {
            AtomicInteger count = runs.get(auftragId);
            return count == null ? 0 : count.get();
        }

        @Override
        public void execute(DelegateExecution execution) {
            String auftragId = String.valueOf(execution.getVariable("auftragId"));
            int run =
                    runs.computeIfAbsent(auftragId, key -> new AtomicInteger()).incrementAndGet();
            if (auftragId.startsWith("blocked")) {
                blocked.countDown();
                awaitQuietly();
            }
            Supplier<Throwable> failure = failures.get(auftragId);
            if (failure != null && run <= times.getOrDefault(auftragId, 0)) {
                Throwable toThrow = failure.get();
                if (toThrow instanceof Error error) {
                    throw error;
                }
                throw (RuntimeException) toThrow;
            }
        }

        private void awaitQuietly() {
            try {
                assertThat(goOn.await(3, TimeUnit.MINUTES)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @BeforeAll
    void start() {
        lab.channel("long-retry", "{" + QUICK.formatted("") + "}")
                .channel("hourly", HOURLY)
                .channel(
                        "withoutJob",
                        "{\"retry\": {\"giveUpAfter\": \"PT0S\"}, \"parking\": {\"deadLetterJob\": false}}")
                .channel("delayed", "{\"retry\": {\"initialDelay\": \"PT0.1S\"}}")
                .channel("no-retry", "{" + QUICK.formatted(", \"giveUpAfter\": \"PT0S\"") + "}");
        lab.node.deployProcess(Models.chain(
                "working",
                Models.catchEvent("wait", "orderCompleted"),
                Models.service("step", "work"),
                Models.userTask("afterwards")));
        lab.node.deployProcess(
                Models.chain("watch", Models.catchEvent("wait", "orderCompleted"), Models.userTask("afterwards")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private InboxTable.Row afterFailures(String channel, String auftragId, int times, Supplier<Throwable> failure) {
        work.fail(auftragId, times, failure);
        String instance = lab.startOrder("working", auftragId);
        InboxTable.Row row = lab.inbox.messageInState(lab.publish(channel, Models.completion(auftragId, 1)), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        return row;
    }

    /**
     * Application code usually restores the interrupt flag after an interrupted call. The service task does so nine
     * times, enough to end every relay thread if the flag ended threads.
     */
    @Test
    void theRelayKeepsRunningAfterAServiceTaskSetsItsThreadsInterruptFlag() {
        afterFailures("long-retry", "u1", 9, () -> {
            Thread.currentThread().interrupt();
            return new IllegalStateException("the call was interrupted");
        });
        assertThat(lab.node.pubsub.isRelayRunning()).isTrue();
    }

    /** The first retry uses the initial delay, however many earlier attempts found no receiver. */
    @Test
    void earlierUnmatchedAttemptsDoNotLengthenTheBackoff() {
        work.fail("p5", 1, () -> new IllegalStateException("not yet"));
        String id = lab.publish("delayed", Models.completion("p5", 1));
        lab.inbox.messageInState(id, "WAITING");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set ATTEMPTS_ = 20 where MESSAGE_ID_ = '" + id + "'");
        lab.startOrder("working", "p5");
        lab.inbox.messageInState(id, "DONE");
    }

    @Test
    void theLogNamesAParkedMessagesDeadLetterJobOnlyIfItHasOne() {
        for (String channel : List.of("no-retry", "withoutJob")) {
            work.fail(channel, 1, () -> new IllegalStateException("broken"));
            lab.startOrder("working", channel);
            try (LogLines lines = new LogLines()) {
                String id = lab.publish(channel, Models.completion(channel, 1));
                lab.inbox.messageInState(id, "PARKED");
                Lab.eventually("logged", () -> lines.all().stream()
                        .anyMatch(line -> line.contains("Message parked")
                                && line.contains(id)
                                && line.contains("its dead-letter job") == channel.equals("no-retry")));
            }
        }
    }

    @Test
    void aDeliveryIsRetriedIfAServiceTaskThrowsAJavaError() {
        assertThat(afterFailures("long-retry", "p2", 2, () -> new AssertionError("broken"))
                        .attempts())
                .isEqualTo(3);
    }

    // Regression test for camunda/camunda#1811
    @Test
    void aFailingMessageIsParkedOnlyAfterGiveUpAfter() {
        work.fail("p3", Integer.MAX_VALUE, () -> new IllegalStateException("never ever"));
        String instance = lab.startOrder("working", "p3");
        String id = lab.publish("hourly", Models.completion("p3", 1));
        assertThat(afterAttempt(id, 1).state()).isEqualTo("OPEN");
        lab.inbox.age(id, Duration.ofHours(9));
        assertThat(afterAttempt(id, 2).state()).isEqualTo("OPEN");

        lab.inbox.age(id, Duration.ofHours(1));

        InboxTable.Row row = afterAttempt(id, 3);
        assertThat(row.state()).isEqualTo("PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("never ever", "Given up after 10 hours");
        assertThat(lab.tasks(instance)).isZero();
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createEventSubscriptionQuery()
                        .processInstanceId(instance)
                        .count())
                .isEqualTo(1);
    }

    /** The exception wraps a transient SQL error, which on its own would be retried without limit. */
    @Test
    void anUnrecoverableJobExceptionParksTheMessageAtOnce_andLaterMessagesAreDelivered() {
        work.fail("v1", 1, () -> new FlowableUnrecoverableJobException("invalid", new SQLTransientException()));
        String instance = lab.startOrder("working", "v1");

        String invalid = lab.publish("long-retry", Models.completion("v1", 1));
        Lab.eventually("finished", () -> !lab.inbox
                .rows("STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + invalid + "'")
                .isEmpty());

        assertThat(state(invalid)).isEqualTo("PARKED");
        InboxTable.Row row = lab.inbox.messageInState(invalid, "PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("Not retried", "FlowableUnrecoverableJobException");
        assertThat(work.runs("v1")).isEqualTo(1);
        lab.inbox.messageInState(lab.publish("long-retry", Models.completion("v1", 2)), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aFailingSecondReceiverRollsBackTheFirst() {
        work.fail("p4", 1, () -> new IllegalStateException("not for now"));
        String watching = lab.startOrder("watch", "p4");
        String working = lab.startOrder("working", "p4");
        String id = lab.publish("no-retry", Models.completion("p4", 1));
        InboxTable.Row row = lab.inbox.messageInState(id, "PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(lab.tasks(watching)).isZero();
        assertThat(lab.tasks(working)).isZero();
        repair(row);
        lab.inbox.messageInState(id, "DONE");
        assertThat(lab.tasks(watching)).isEqualTo(1);
        assertThat(lab.tasks(working)).isEqualTo(1);
    }

    @Test
    void aDatabaseFailureIsRetriedBeyondTheRetryLimit_howeverItIsWrapped() {
        InboxTable.Row row = afterFailures(
                "no-retry",
                "i1",
                6,
                () -> new FlowableException("wrapped", new RuntimeException(new SQLTransientException("gone"))));
        assertThat(row.attempts()).isEqualTo(7);
    }

    // Regression test for flowable/flowable-engine#2124
    @Test
    void anOptimisticLockingFailureIsRetriedBeyondTheRetryLimit() {
        InboxTable.Row row = afterFailures(
                "no-retry", "o1", 10, () -> new FlowableOptimisticLockingException("somebody was faster"));
        assertThat(row.attempts()).as("races are first tried again at once").isBetween(2, 10);
        assertThat(work.runs("o1")).isEqualTo(11);
    }

    @Test
    void anOperatorsRetryRestartsGiveUpAfterDespiteADatabaseFailure() {
        Supplier<Throwable> broken = () -> new IllegalStateException("broken");
        work.fail("f1", Integer.MAX_VALUE, broken);
        lab.startOrder("working", "f1");
        String id = lab.publish("hourly", Models.completion("f1", 1));
        afterAttempt(id, 1);
        lab.inbox.age(id, Duration.ofHours(10));
        InboxTable.Row parked = lab.inbox.messageInState(id, "PARKED");

        work.fail("f1", Integer.MAX_VALUE, () -> new FlowableException("x", new SQLTransientException("briefly down")));
        repair(parked);
        assertThat(afterAttempt(id, 1).reason()).isEqualTo("INFRASTRUCTURE_FAILED");
        work.fail("f1", Integer.MAX_VALUE, broken);
        lab.inbox.age(id, Duration.ofHours(1));

        assertThat(afterAttempt(id, 2).state()).as("a new series of failures").isEqualTo("OPEN");
        lab.inbox.age(id, Duration.ofHours(10));
        assertThat(afterAttempt(id, 3).state()).isEqualTo("PARKED");
    }

    /** Returns the message's row once the outcome of that delivery attempt is recorded. */
    private InboxTable.Row afterAttempt(String messageId, int attempt) {
        String recorded =
                "MESSAGE_ID_ = '%s' and ATTEMPTS_ = %d and REASON_ <> 'IN_WORK'".formatted(messageId, attempt);
        return await("attempt " + attempt)
                .until(() -> lab.inbox.rows(recorded), rows -> !rows.isEmpty())
                .get(0);
    }

    @Test
    void anApplicationsFailureClassifierIsUsed_andTheBuiltInRulesApplyIfItThrows() {
        work.fail("k1", 4, () -> new IllegalStateException("service is down"));
        work.fail("k2", 4, () -> new IllegalArgumentException("Classifier fails"));
        Database database = TestDatabase.H2.create();
        AtomicInteger asked = new AtomicInteger();
        FailureClassifier own = failure -> {
            asked.incrementAndGet();
            if (hasCause(failure, IllegalArgumentException.class)) {
                throw new IllegalStateException("broken itself");
            }
            if (hasCause(failure, ArithmeticException.class)) {
                return FailureKind.PERMANENT;
            }
            return hasCause(failure, IllegalStateException.class) ? FailureKind.INFRASTRUCTURE : null;
        };
        try (Lab other = Lab.start(database, Map.of("work", work), settings -> settings.setFailureClassifier(own))) {
            other.channel("no-retry", "{" + QUICK.formatted(", \"giveUpAfter\": \"PT0S\"") + "}");
            other.node.deployProcess(Models.chain(
                    "working", Models.catchEvent("wait", "orderCompleted"), Models.service("step", "work")));
            other.startOrder("working", "k1");
            other.startOrder("working", "k2");
            String service = other.publish("no-retry", Models.completion("k1", 1));
            String failing = other.publish("no-retry", Models.completion("k2", 1));
            assertThat(other.inbox.messageInState(service, "DONE").attempts()).isEqualTo(5);
            assertThat(other.inbox.messageInState(failing, "PARKED").reason()).isEqualTo("PROCESS_FAILED");
            assertThat(asked.get()).isGreaterThanOrEqualTo(5);

            work.fail("k3", Integer.MAX_VALUE, ArithmeticException::new);
            other.channel("long-retry", "{" + QUICK.formatted("") + "}").startOrder("working", "k3");
            other.inbox.messageInState(other.publish("long-retry", Models.completion("k3", 1)), "PARKED");
            assertThat(work.runs("k3")).isEqualTo(1);
        }
    }

    /** An exception's text may quote the message body, so the text is stored only in the inbox row. */
    @Test
    void logAndExplanationNameExceptionTypeAndActivity_butNotTheExceptionMessage() {
        String secret = "Secret of Erika";
        work.fail("g1", Integer.MAX_VALUE, () -> new FlowableException(secret, new SQLException(secret, "08006")));
        work.fail("g2", Integer.MAX_VALUE, () -> new IllegalStateException(secret));
        lab.startOrder("working", "g1");
        lab.startOrder("working", "g2");
        try (LogLines lines = new LogLines()) {
            for (String order : List.of("g1", "g2")) {
                String id = lab.publish("long-retry", Models.completion(order, 1));
                Lab.eventually("failed", () -> lines.all().stream().anyMatch(line -> line.contains("message " + id)));
                InboxTable.Row row =
                        lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").get(0);
                String explanation = String.join("\n", lab.node.pubsub.inbox().explain(row.id()));
                assertThat(explanation).contains("at activity step").doesNotContain(secret);
                assertThat(row.error()).contains(secret);
                lab.node
                        .pubsub
                        .inbox()
                        .discardAll(
                                InboxFilter.UNFINISHED.withChannel("long-retry").withCorrelationKey(order),
                                Long.MAX_VALUE,
                                1,
                                "erika",
                                "gone");
            }
            assertThat(lines.all())
                    .anyMatch(line -> line.contains("INFRASTRUCTURE_FAILED")
                            && line.contains(
                                    "FlowableException, caused by java.sql.SQLException [08006] at activity step"))
                    .anyMatch(line -> line.contains("PROCESS_FAILED")
                            && line.contains("java.lang.IllegalStateException at activity step"))
                    .noneMatch(line -> !line.startsWith("DEBUG") && line.contains(secret));
        }
    }

    private static boolean hasCause(Throwable failure, Class<?> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(type::isInstance);
    }

    private String state(String messageId) {
        return lab.inbox.rows("MESSAGE_ID_ = '" + messageId + "'").get(0).state();
    }

    @Test
    void aMessageWhoseReceiverVanishesDuringDeliveryWaits() throws InterruptedException {
        String instance = lab.startOrder("working", "blocked-1");
        String id = lab.publish("long-retry", Models.completion("blocked-1", 1));
        assertThat(work.blocked.await(20, TimeUnit.SECONDS)).isTrue();
        lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "not needed");
        work.goOn.countDown();
        assertThat(lab.inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
        assertThat(work.runs("blocked-1")).isEqualTo(1);
    }

    private void repair(InboxTable.Row row) {
        assertThat(lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                        + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = " + row.id()))
                .isEqualTo(1);
    }
}
