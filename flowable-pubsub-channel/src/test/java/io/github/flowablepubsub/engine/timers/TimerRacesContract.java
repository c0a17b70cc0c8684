package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.engine.timers.Deadlines.TIMER;
import static io.github.flowablepubsub.engine.timers.Deadlines.receive;
import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;
import org.flowable.engine.ManagementService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.MoveTimerJobsToExecutableJobsCmd;
import org.flowable.job.service.impl.cmd.UnlockTimerJobsCmd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets deliveries collide with the executor's work on timers, at chosen points. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TimerRacesContract {

    /** Payments that came in time. One is delivered each time that the executor is about to write its batch of timers. */
    private final Queue<InboxTable.Row> payDuringBatch = new ConcurrentLinkedQueue<>();

    private final AtomicReference<Runnable> duringStep = new AtomicReference<>();
    private Lab lab;
    private Deadlines orders;

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        JavaDelegate step = execution -> {
            Runnable once = duringStep.getAndSet(null);
            if (once != null) {
                CompletableFuture.runAsync(once).join();
            }
        };
        lab = Lab.start(kind().create(), Map.of("step", step), settings -> settings, Deadlines::pollOften);
        var engine = (ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration();
        // Just before the last interceptor, the command's changes are not flushed yet.
        CommandInterceptor previous = ((CommandExecutorImpl) engine.getCommandExecutor()).getFirst();
        while (previous.getNext().getNext() != null) {
            previous = previous.getNext();
        }
        PayBeforeFlush payments = new PayBeforeFlush();
        payments.setNext(previous.getNext());
        previous.setNext(payments);
        orders = new Deadlines(lab);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void paymentsThatDefeatTheUnlockingOfABatchLeaveNoOtherTimerLocked() {
        orders.deploy("batch", "{\"parking\": {\"onArrival\": true}}");
        List<String> paid = List.of("first", "second", "third");
        paid.forEach(order -> lab.startOrder("batch", order));
        String unpaid = lab.startOrder("batch", "unpaid");
        paid.forEach(order -> payDuringBatch.add(lab.inbox.messageInState(orders.pay("batch", order), "PARKED")));

        orders.pass(lab.database
                .strings("select PROCESS_INSTANCE_ID_ from ACT_RU_TIMER_JOB")
                .toArray(String[]::new));

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(payDuringBatch).isEmpty();
        assertThat(lab.database.count("ACT_RU_TASK", "TASK_DEF_KEY_ = 'paid' and PROC_DEF_ID_ like 'batch:%'"))
                .isEqualTo(3);
    }

    /** The timer leads to a second wait, so the message still has a receiver after it has lost. */
    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aDeliveryThatLosesToATimerIsRetriedAtOnce(String ack) {
        orders.deployChannel(ack, "{\"ack\": \"" + ack + "\"}", event -> event);
        lab.node.deployProcess(Models.definitions(
                ack,
                Models.chainOf(receive(ack), Models.service("step", "step"), Models.userTask("paid"))
                        + "<boundaryEvent id=\"deadline\" attachedToRef=\"wait\">" + TIMER + "</boundaryEvent>"
                        + Models.catchEvent("again", ack)
                        + Models.flow("deadline", "again")
                        + Models.flow("again", "step")));
        String instance = lab.startOrder(ack, "4711");
        ManagementService jobs = lab.node.engine.getManagementService();
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        duringStep.set(() -> {
            jobs.moveTimerToExecutableJob(timer);
            eventually("the timer to fire", () -> lab.database.count("ACT_RU_JOB", "ID_ = '" + timer + "'") == 0);
        });

        try (LogLines log = new LogLines()) {
            lab.inbox.messageInState(orders.pay(ack, "4711"), "DONE");
            assertThat(log.all()).noneMatch(line -> line.contains("PROCESS_FAILED"));
        }
        assertThat(duringStep.get()).isNull();
        assertThat(orders.outcome(instance)).containsExactly("paid");
        assertThat(lab.node.pubsub.consumers()).allMatch(consumer -> consumer.nacked() == 0);
    }

    /** Under REPEATABLE READ, the job's transaction sees only the rows that existed at its first query. */
    @Test
    void aPaymentThatIsStoredWhileTheTimersJobRunsHoldsTheTimer() {
        orders.deploy("meanwhile", "{}");
        orders.pause("meanwhile", ChannelPause.Scope.DELIVERY);
        String unpaid = lab.startOrder("meanwhile", "unpaid");
        String paid = lab.startOrder("meanwhile", "paid");
        Date due = Date.from(Instant.now());
        Deadlines.dueAt(lab.node, due, unpaid);
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        StatementHook hook = new StatementHook();
        lab.node
                .engine
                .getProcessEngineConfiguration()
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(hook);
        hook.begin(
                StatementHook.Fault.HANGS,
                sql -> sql.contains("SUPER_EXEC_) PARENT_")
                        && Thread.currentThread().getName().contains("job-executor"));
        try {
            Deadlines.dueAt(lab.node, due, paid);
            eventually("the job to begin", () -> hook.hanging() == 1);
            long row = lab.inbox
                    .messageInState(orders.pay("meanwhile", "paid"), "OPEN")
                    .id();
            lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = PUBLISHED_AT_ - interval '1' hour,"
                    + " RECEIVED_AT_ = RECEIVED_AT_ - interval '1' hour where ID_ = " + row);
        } finally {
            hook.end();
        }

        orders.awaitHeld(paid, HeldTimer.Cause.MESSAGE);
        orders.resume("meanwhile");
        assertThat(orders.outcome(paid)).containsExactly("paid");
    }

    private final class PayBeforeFlush extends AbstractCommandInterceptor {
        @Override
        public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
            if (command instanceof ExecuteAsyncRunnableJobCmd) {
                // MyBatis ends no read-only transaction, so on MySQL the plugin's last isolation level may linger.
                try {
                    CommandContextUtil.getDbSqlSession()
                            .getSqlSession()
                            .getConnection()
                            .rollback();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
            T result = next.execute(config, command, executor);
            InboxTable.Row payment =
                    command instanceof MoveTimerJobsToExecutableJobsCmd || command instanceof UnlockTimerJobsCmd
                            ? payDuringBatch.poll()
                            : null;
            if (payment != null) {
                orders.retry(payment.id());
                lab.inbox.messageInState(payment.messageId(), "DONE");
            }
            return result;
        }
    }
}
