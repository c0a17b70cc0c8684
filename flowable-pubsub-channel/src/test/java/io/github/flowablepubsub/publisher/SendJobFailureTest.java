package io.github.flowablepubsub.publisher;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.InterceptedDataSource.Call;
import io.github.flowablepubsub.lab.InterceptedDataSource.Interceptor;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.flowable.eventregistry.model.OutboundChannelModel;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.ExecuteAsyncRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the jobs of send-event tasks when the database or a transaction callback fails. A temporary failure must
 * neither dead-letter a job nor leave it locked.
 */
@Tag("extended")
@Tag("spring-boot")
@Tag("slow")
class SendJobFailureTest {
    private static final String DELETE_JOB = "delete from act_ru_job";
    private static final Interceptor NO_FAULT = call -> {};
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final AtomicInteger RACES = new AtomicInteger();

    private static final BillingLab.Gate CALLBACK = new BillingLab.Gate();

    private static volatile Interceptor fault = NO_FAULT;
    private static FaultyPubSub pubSub;
    private static Node node;
    private static ManagementService jobs;

    /** The name of the test's topic, channel and process. */
    private final String name = "orders" + NAMES.incrementAndGet();

    @BeforeAll
    static void start() {
        pubSub = new FaultyPubSub();
        Database database = TestDatabase.POSTGRES.create();
        JavaDelegate failAfterCommit = execution -> Context.getTransactionContext()
                .addTransactionListener(TransactionState.COMMITTED, context -> {
                    throw new IllegalStateException("the callback failed");
                });
        JavaDelegate blockAfterCommit = execution -> Context.getTransactionContext()
                .addTransactionListener(TransactionState.COMMITTED, context -> CALLBACK.pass());
        JavaDelegate reject = execution -> {
            throw new IllegalStateException("the step failed");
        };
        JavaDelegate timeOut = execution -> {
            throw new IllegalStateException(new SQLException("statement timeout", "57014"));
        };
        JavaDelegate conflict = execution -> {
            throw new FlowableOptimisticLockingException("the step's own conflict");
        };
        // Causes an optimistic locking failure: another transaction changes the execution that the job has loaded.
        JavaDelegate race = execution -> {
            if (RACES.getAndDecrement() > 0) {
                database.update("update ACT_RU_EXECUTION set REV_ = REV_ + 1 where ID_ = '" + execution.getId() + "'");
            }
        };
        node = Node.start(database, Node.settings(pubSub.server.endpoint()), engine -> {
            engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> fault.on(call)));
            engine.setIdGenerator(new StrongUuidGenerator());
            engine.setBeans(Map.of(
                    "failAfterCommit",
                    failAfterCommit,
                    "blockAfterCommit",
                    blockAfterCommit,
                    "reject",
                    reject,
                    "timeOut",
                    timeOut,
                    "conflict",
                    conflict,
                    "race",
                    race,
                    "idleTimeout",
                    new IdleTimeout()));
        });
        node.deployEvents(Map.of("sent.event", Models.event("sent"), "e.event", Models.EVENT));
        jobs = node.engine.getManagementService();
        AsyncExecutor executor = node.engine.getProcessEngineConfiguration().getAsyncExecutor();
        executor.shutdown();
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(200);
        executor.setDefaultTimerJobAcquireWaitTimeInMillis(200);
        executor.start();
    }

    @AfterEach
    void heal() {
        fault = NO_FAULT;
        RuntimeService runtime = node.engine.getRuntimeService();
        soon().ignoreExceptions().untilAsserted(() -> runtime.createProcessInstanceQuery()
                .list()
                .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "the test is over")));
    }

    @AfterAll
    static void stop() {
        node.close();
        pubSub.server.close();
    }

    private void deploy(String publisher, String... steps) {
        pubSub.server.createTopic(name);
        node.deployEvents(Map.of(name + ".channel", Models.outbound(name, publisher)));
        node.deployProcess(Models.chain(name, steps));
    }

    private String send(String id) {
        return Models.sendTask(id, "sent", name, "");
    }

    private String startOrder() {
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(name, Map.of("auftragId", name))
                .getId();
    }

    private static Job failedJob(String instance) {
        return soon().until(
                        () -> jobs.createTimerJobQuery()
                                .processInstanceId(instance)
                                .singleResult(),
                        Objects::nonNull);
    }

    private static void awaitEnd(String instance) {
        // Flowable does not catch every failure of a job, so the job's thread may end with an uncaught exception.
        soon().dontCatchUncaughtExceptions()
                .until(() -> node.engine
                                .getRuntimeService()
                                .createProcessInstanceQuery()
                                .processInstanceId(instance)
                                .count()
                        == 0);
    }

    private static boolean isInJob() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().equals(ExecuteAsyncRunnable.class.getName())));
    }

    private static boolean commitsSend(Call call) {
        return call.isCommitOf(DELETE_JOB) && !call.isCommitOf("insert into act_ru_timer_job");
    }

    @ParameterizedTest
    @CsvSource({"08006, P1D", "57014, PT0S", "53100, PT1S"})
    void aTemporaryDatabaseFailureDoesNotReduceTheSendJobsRetries(String sqlState, String giveUpAfter) {
        deploy("{\"giveUpAfter\": \"" + giveUpAfter + "\"}", send("first"));
        AtomicInteger failures = new AtomicInteger();
        fault = call -> {
            if (commitsSend(call) && !call.done() && failures.getAndIncrement() < 3) {
                throw new SQLException("the database failed", sqlState);
            }
        };

        String instance = startOrder();

        assertThat(failedJob(instance).getRetries()).isEqualTo(3);
        awaitEnd(instance);
        assertThat(pubSub.server.published(name))
                .hasSize(4)
                .extracting(message -> message.getAttributesOrThrow("flowable-event-id"))
                .containsOnly(pubSub.server.published(name).get(0).getAttributesOrThrow("flowable-event-id"));
    }

    @Test
    void aDatabaseFailureDoesNotCountAgainstATasksRetryCycle() {
        String cycle = "<flowable:failedJobRetryTimeCycle>R7/PT1H</flowable:failedJobRetryTimeCycle>";
        deploy("{}", Models.sendTask("first", "sent", name, cycle));
        fault = call -> {
            if (commitsSend(call)) {
                fault = NO_FAULT;
                pubSub.refuse(name, Status.PERMISSION_DENIED);
                throw new SQLException("the connection is gone", "08006");
            }
        };

        String instance = startOrder();

        soon().until(() -> !pubSub.refused(name).isEmpty());
        assertThat(failedJob(instance).getRetries()).isEqualTo(6);
    }

    @Test
    void aFailingStepAfterTheSendUsesUpARetry() {
        deploy("{}", send("first"), Models.service("bill", "reject"));

        assertThat(failedJob(startOrder()).getRetries()).isEqualTo(2);
    }

    /** The plugin records the temporary failure, and Flowable the permanent one. */
    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, 3", "PERMISSION_DENIED, 2"})
    void anErrorThatTheDatabaseCannotStoreIsRecordedWithoutThoseCharacters(Status.Code code, int retries) {
        deploy("{\"timeout\": \"PT1S\"}", send("first"));
        pubSub.refuse(name, code.toStatus().withDescription("not\0allowed"));
        String instance = startOrder();

        Job failed = soon().until(() -> failedJob(instance), job -> job.getExceptionMessage()
                .contains("not\uFFFDallowed"));

        assertThat(failed.getRetries()).isEqualTo(retries);
    }

    @Test
    void aStepThatAlwaysTimesOutIsDeadLetteredWhenItsRetryCycleEnds() {
        String cycle = "<flowable:failedJobRetryTimeCycle>R2/PT0S</flowable:failedJobRetryTimeCycle>";
        deploy("{}", Models.sendTask("first", "sent", name, cycle), Models.service("bill", "timeOut"));

        String instance = startOrder();

        soon().until(() ->
                jobs.createDeadLetterJobQuery().processInstanceId(instance).count() == 1
                        || pubSub.server.published(name).size() > 2);
        assertThat(pubSub.server.published(name)).hasSize(2);
    }

    @Test
    void aFailureToSaveTheProcessStateAfterTheSendUsesUpAJobRetry() {
        deploy("{}", send("first"), Models.userTask("review"));
        fault = call -> {
            if (call.isStatement("into act_ru_task")) {
                throw new SQLException("statement timeout", "57014");
            }
        };

        assertThat(failedJob(startOrder()).getRetries()).isEqualTo(2);
    }

    @Test
    void aCommitThatKeepsFailingEventuallyUsesUpARetry() {
        deploy("{}", send("first"));
        fault = call -> {
            if (commitsSend(call)) {
                throw new SQLException("statement timeout", "57014");
            }
        };
        String instance = startOrder();
        assertUsesUpARetryAfterThePatience(instance);
    }

    private static void assertUsesUpARetryAfterThePatience(String instance) {
        assertThat(failedJob(instance).getRetries()).isEqualTo(3);

        Clock clock = node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(Instant.now().plusSeconds(60)));
        try {
            soon().until(() -> failedJob(instance).getRetries() == 2);
        } finally {
            clock.reset();
        }
    }

    @Test
    void optimisticLockingFailuresAfterThePublishUseUpNoRetry() {
        deploy("{}", send("first"), Models.service("bill", "race"));
        RACES.set(3);

        String instance = startOrder();

        assertThat(failedJob(instance).getRetries()).isEqualTo(3);
        awaitEnd(instance);
        assertThat(pubSub.server.published(name)).hasSize(4);
    }

    @Test
    void aStepThatAlwaysCausesAnOptimisticLockingFailureEventuallyUsesUpARetry() {
        deploy("{}", send("first"), Models.service("bill", "race"));
        RACES.set(Integer.MAX_VALUE);

        assertUsesUpARetryAfterThePatience(startOrder());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void optimisticLockingFailuresCountAgainstATasksRetryCycle(int attempts) {
        String cycle = "<flowable:failedJobRetryTimeCycle>R" + attempts + "/PT0S</flowable:failedJobRetryTimeCycle>";
        deploy("{}", Models.sendTask("first", "sent", name, cycle), Models.service("bill", "race"));
        RACES.set(100);

        String instance = startOrder();

        soon().until(() ->
                jobs.createDeadLetterJobQuery().processInstanceId(instance).count() == 1
                        || 100 - RACES.get() > attempts);
        assertThat(100 - RACES.get()).as("calls of the billing").isEqualTo(attempts);
    }

    @Test
    void anOptimisticLockingExceptionThrownByAServiceTaskUsesUpAJobRetry() {
        deploy("{}", send("first"), Models.service("bill", "conflict"));

        assertThat(failedJob(startOrder()).getRetries()).isEqualTo(2);
    }

    @Test
    void aFailureOfFlowablesOwnQueryBeforeThePublishUsesUpNoRetry() {
        deploy("{}", send("first"));
        fault = call -> {
            if (call.isStatement("flw_event_definition") && isInJob()) {
                throw new SQLException("cached plan must not change result type", "0A000");
            }
        };

        assertThat(failedJob(startOrder()).getRetries()).isEqualTo(3);
    }

    @Test
    void aDatabaseFailureStillUsesUpARetryIfTheJobSendsToANonPubSubChannel() {
        deploy("{}", send("first"));
        OutboundChannelModel channel = (OutboundChannelModel) jobs.executeCommand(
                command -> CommandContextUtil.getEventRepositoryService(command).getChannelModelByKey(name));
        channel.setOutboundEventChannelAdapter((OutboundEventChannelAdapter<Object>) (body, headers) -> {});
        fault = call -> {
            if (commitsSend(call)) {
                throw new SQLException("statement timeout", "57014");
            }
        };

        assertThat(failedJob(startOrder()).getRetries()).isEqualTo(2);
    }

    /**
     * The database fails from the given statement on, so the job's thread can neither record the failure nor release
     * its locks.
     */
    @ParameterizedTest
    @ValueSource(strings = {"update act_ru_execution set lock_time_", DELETE_JOB})
    void aDatabaseOutageLeavesNoSendJobLocked(String statement) {
        deploy("{}", send("first"), send("second"));
        AtomicReference<Thread> cutOff = new AtomicReference<>();
        AtomicBoolean over = new AtomicBoolean();
        fault = call -> {
            if (call.isStatement(statement) && isInJob()) {
                cutOff.compareAndSet(null, Thread.currentThread());
            }
            // The outage ends when the executor acquires a job again.
            if (cutOff.get() != null && call.isStatement("update act_ru_job", "lock_owner_") && !isInJob()) {
                over.set(true);
            }
            if (Thread.currentThread().equals(cutOff.get()) && !over.get()) {
                throw new SQLException("the connection is gone", "08006");
            }
        };

        awaitEnd(startOrder());

        assertThat(cutOff.get()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"update act_ru_execution set lock_time_", DELETE_JOB})
    void aCommitWhoseConfirmationIsLostLeavesNoJobLocked(String statement) {
        assumeTrue(
                statement.equals(DELETE_JOB)
                        || ExecuteAsyncRunnable.class.getResource("JobExecutionObservation.class") != null,
                "Flowable reports a failed lock only from 7.2 on");
        deploy("{}", send("first"), send("second"));
        fault = call -> {
            if (call.isCommitOf(statement) && call.done() && isInJob()) {
                fault = NO_FAULT;
                throw new SQLException("the connection is gone", "08006");
            }
        };

        awaitEnd(startOrder());

        assertThat(fault).isSameAs(NO_FAULT);
        assertThat(pubSub.server.published(name)).hasSize(2);
    }

    @Test
    void aFailingAfterCommitCallbackLeavesNoJobLocked() {
        pubSub.server.createTopic("completions");
        pubSub.server.createSubscription("completions-sub", "completions");
        node.deployEvents(Map.of("completions.channel", Models.channel("completions-sub")));
        deploy("{}", Models.catchEvent("wait"), Models.service("bill", "failAfterCommit"), send("first"));
        String instance = startOrder();

        pubSub.server.publish("completions", Models.completion(name, 1));

        awaitEnd(instance);
        assertThat(pubSub.server.published(name)).hasSize(1);
    }

    /**
     * If the executor ran the send job a second time, it would find the job deleted, and Flowable would leave the
     * process instance locked.
     */
    @Test
    void aSendJobThatIsUnlockedDuringASlowAfterCommitCallbackRunsOnlyOnce() {
        deploy("{}", Models.service("bill", "blockAfterCommit"), send("first"), Models.userTask("review"));
        AtomicInteger runs = new AtomicInteger();
        fault = call -> {
            if (call.isStatement("update act_ru_execution set lock_time_ = ?") && call.done()) {
                runs.incrementAndGet();
            }
        };

        CompletableFuture<String> start = CompletableFuture.supplyAsync(this::startOrder);
        try {
            soon().until(() -> node.engine.getTaskService().createTaskQuery().count() == 1);
        } finally {
            CALLBACK.open();
        }
        start.join();

        soon().during(Duration.ofSeconds(1)).until(() -> runs.get() == 1);
    }

    /**
     * PostgreSQL closes the job's idle connection while the job waits for Pub/Sub. The rollback then fails too, and
     * Spring throws the rollback's exception instead of the publish failure.
     */
    @Test
    void anIdleTransactionTimeoutDoesNotHideThePublishFailure() {
        deploy("{\"timeout\": \"PT2S\"}", send("first").replace("source=\"first\"", "source=\"${idleTimeout.set()}\""));
        pubSub.refuse(name, Status.UNAVAILABLE);

        String instance = startOrder();

        Job failed = failedJob(instance);
        assertThat(failed.getExceptionMessage()).contains("can't publish");
        assertThat(failed.getRetries()).isEqualTo(3);
    }

    /** A bean that sets PostgreSQL's idle timeout for the transaction that calls it. */
    public static final class IdleTimeout {
        public String set() throws SQLException {
            DbSqlSession session = Context.getCommandContext().getSession(DbSqlSession.class);
            try (Statement statement = session.getSqlSession().getConnection().createStatement()) {
                statement.execute("set local idle_in_transaction_session_timeout = 1000");
            }
            return "first";
        }
    }
}
