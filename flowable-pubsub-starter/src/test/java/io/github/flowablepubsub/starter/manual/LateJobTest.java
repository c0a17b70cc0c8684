package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.PendingJob.Lock;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.ManagementService;
import org.flowable.job.api.Job;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.job.service.impl.cmd.AcquireJobsCmd;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Plays each cause of a step that never runs, and follows the manual's advice until the order is booked. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LateJobTest {
    private static final String STEPS = Models.chainOf(
                    "<receiveTask id=\"wait\">" + Models.eventOf("paid") + "</receiveTask>",
                    "<serviceTask id=\"book\" flowable:async='true' flowable:delegateExpression='${billing}'/>")
            + """
            <boundaryEvent id="reminder" attachedToRef="wait" cancelActivity="false">
              <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
            </boundaryEvent>
            """;

    private final StallApp app = new StallApp(/* delivers= */ true);
    private final ManagementService jobs = app.engine.getManagementService();
    private final AsyncExecutor executor =
            app.engine.getProcessEngineConfiguration().getAsyncExecutor();
    private final AtomicInteger bookings = new AtomicInteger();
    private final Instant start = Instant.now();
    private String instance;

    @BeforeEach
    void startOrder() {
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(200);
        executor.setResetExpiredJobsInterval(200);
        setMinute(0);
        bookings.set(0);
        app.billing = execution -> bookings.incrementAndGet();
        app.inbound("");
        app.deployProcess(Models.definitions(app.name(), STEPS));
        instance = app.start("1");
    }

    @AfterEach
    void endIncident() {
        app.engine.getProcessEngineConfiguration().getClock().reset();
        app.endIncident();
        executor.shutdown();
    }

    @AfterAll
    void stop() {
        app.close();
    }

    @Test
    void anExecutorThatIsOffRaisesTheGauge() {
        pay();
        assertReported(Lock.NONE);

        executor.start();

        assertBookedOnce();
    }

    @Test
    void aHangingThreadRaisesTheGauge() {
        CountDownLatch answer = new CountDownLatch(1);
        app.afterwards(answer::countDown);
        app.billing = execution -> {
            Uninterruptibles.awaitUninterruptibly(answer);
            bookings.incrementAndGet();
        };
        executor.start();
        pay();
        assertReported(Lock.JOB);

        answer.countDown();

        assertBookedOnce();
    }

    @Test
    void theLockOfAKilledNodeRaisesTheGauge() {
        pay();
        jobs.executeCommand(new AcquireJobsCmd(executor));
        app.sql.update("update ACT_RU_JOB set LOCK_OWNER_ = 'killed node'");
        executor.start();
        assertReported(Lock.JOB);

        setMinute(61);

        assertBookedOnce();
    }

    @Test
    void aTimersLockThatIsLeftBehindRaisesTheGauge() {
        // A node without the plugin has locked the instance for the timer, and then finds the timer's job gone.
        jobs.executeCommand(new LockExclusiveJobCmd(dueTimer(), executor.getJobServiceConfiguration()));
        pay();
        executor.start();
        assertReported(Lock.INSTANCE);

        setMinute(61);

        assertBookedOnce();
    }

    @Test
    void aMessageThatMeetsATimerMakesNoJobLate() {
        // The executor's two commands for the timer, with the delivery between them.
        JobServiceConfiguration service = executor.getJobServiceConfiguration();
        Job timer = dueTimer();
        jobs.executeCommand(new LockExclusiveJobCmd(timer, service));
        pay();
        jobs.executeCommand(new ExecuteAsyncRunnableJobCmd(
                timer.getId(), service.getJobEntityManager(), service, /* unlock= */ true));

        executor.start();

        assertBookedOnce();
    }

    private Job dueTimer() {
        return jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }

    private void pay() {
        app.pay("1");
        app.awaitRow("STATE_ = 'DONE'");
    }

    private void setMinute(int minute) {
        app.engine
                .getProcessEngineConfiguration()
                .getClock()
                .setCurrentTime(Date.from(start.plus(Duration.ofMinutes(minute))));
    }

    private void assertReported(Lock lock) {
        setMinute(29);
        awaitGauge(29 * 60);
        assertThat(app.health.details().toString()).doesNotContain("late jobs");

        setMinute(31);
        awaitGauge(31 * 60);
        assertThat(app.health.details().toString()).contains("late jobs: 1", instance + " at activity book");
        await().until(() -> app.health.status().equals("UP"));
        await().untilAsserted(
                        () -> assertThat(app.runtime.inbox().search(instance).pendingJobs())
                                .extracting(PendingJob::lock)
                                .containsExactly(lock));
        assertThat(bookings).hasValue(0);
    }

    private void assertBookedOnce() {
        await().until(() ->
                app.engine.getRuntimeService().createProcessInstanceQuery().count() == 0);
        awaitGauge(0);
        assertThat(bookings).hasValue(1);
        assertThat(app.health.details().toString()).doesNotContain("late jobs");
    }

    private void awaitGauge(int seconds) {
        MeterRegistry meters = app.context.getBean(MeterRegistry.class);
        await().untilAsserted(() -> assertThat(
                        meters.get("flowable.pubsub.jobs.pending.age").gauge().value())
                .isEqualTo(seconds));
    }
}
