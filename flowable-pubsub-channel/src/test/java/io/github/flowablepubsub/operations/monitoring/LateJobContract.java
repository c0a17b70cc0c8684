package io.github.flowablepubsub.operations.monitoring;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.PendingJob.Lock;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.api.Job;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.ResetExpiredJobsCmd;
import org.flowable.job.service.impl.cmd.AcquireJobsCmd;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests which jobs count as pending, and since when. The async executor is off, and the engine's clock is frozen. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LateJobContract {
    private static final String BOOK =
            "<serviceTask id=\"book\" name='Book' flowable:async='true' flowable:expression='${missing}'/>";
    private static final String TIMER = "<intermediateCatchEvent id=\"pause\"><timerEventDefinition>"
            + "<timeDuration>P30D</timeDuration></timerEventDefinition></intermediateCatchEvent>";

    private Lab lab;
    private PubSubInboxService inbox;
    private ProcessEngineConfigurationImpl engine;
    private JobServiceConfiguration jobService;
    private ManagementService jobs;
    private RuntimeService runtime;
    private Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        lab = Lab.start(
                kind().createHostile(),
                Map.of(),
                settings -> settings.setSweepInterval(Duration.ofMillis(100)),
                configuration -> configuration.setAsyncExecutorActivate(false));
        inbox = lab.node.pubsub.inbox();
        engine = (ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration();
        jobService = engine.getJobServiceConfiguration();
        jobs = engine.getManagementService();
        runtime = engine.getRuntimeService();
        lab.channel("completions", "{}");
        lab.node.deployEvents(Map.of("out.channel", Models.outbound("out", "{}")));
        Lab.eventually("deployed", () -> !inbox.inboundChannels().isEmpty());
        pass(Duration.ZERO);
    }

    @AfterEach
    void deleteInstances() {
        runtime.createProcessInstanceQuery().list().forEach(each -> runtime.deleteProcessInstance(each.getId(), null));
        Lab.eventually(
                "no job is pending",
                () -> lab.node.pubsub.instanceStatus().jobBacklog().oldest() == null);
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            engine.getClock().reset(); // the time is shared by all of Flowable's clocks
            lab.close();
        }
    }

    @Test
    void aJobIsLoggedOnceAfterThirtyMinutes() {
        Instant created = now;
        String instance = order(BOOK);
        try (LogLines log = new LogLines()) {
            pass(ofMinutes(30));
            awaitAge(30);
            assertThat(inbox.lateJobs(1).groups()).isEmpty();
            assertThat(log.all()).noneMatch(line -> line.contains("Job late"));

            pass(ofMinutes(1));
            awaitAge(31);
            pass(ofMinutes(1));
            awaitAge(32);

            assertThat(log.all())
                    .filteredOn(line -> line.startsWith("WARN Job late"))
                    .singleElement()
                    .asString()
                    .contains(instance, "activity book", "No executor");
        }
        PendingJob expected = new PendingJob(
                jobOf(instance).getId(), instance, "book", "Book", false, created, true, Lock.NONE, null);
        assertThat(pending(instance)).isEqualTo(expected);
        assertThat(inbox.lateJobs(1).groups())
                .containsExactly(new LateJobs.Group("order", "", 1, List.of(expected), Map.of(instance, "4711")));
    }

    @Test
    void manyJobsAreGroupedOverVersions_andLogFewLines() {
        String oldest = order(BOOK);
        pass(ofMinutes(1));
        order(BOOK.replace("\"book\"", "\"ship\""));
        order(BOOK);
        IntStream.range(0, LateJobs.MAX_LISTED).forEach(i -> lab.startOrder("order", "A-" + i));
        try (LogLines log = new LogLines()) {
            pass(ofMinutes(40));
            lab.startOrder("order", "young");
            awaitAge(41);

            assertThat(log.all()).filteredOn(line -> line.contains("Job late")).hasSize(20);
            assertThat(log.all()).anyMatch(line -> line.startsWith("WARN 3 more jobs"));
        }
        LateJobs late = inbox.lateJobs(1);
        assertThat(late.groupCount()).isEqualTo(2);
        assertThat(late.groups())
                .extracting(LateJobs.Group::count, group -> group.jobs().size(), group -> group.jobs()
                        .get(0)
                        .instance())
                .containsExactly(tuple(22L, LateJobs.MAX_LISTED, oldest));
    }

    @Test
    void aLockedJobKeepsItsAgeWhenTheLockExpires() {
        String instance = order(BOOK);
        lockInstance(instance);
        assertThat(pending(instance))
                .extracting(PendingJob::lock, PendingJob::lockedUntil)
                .containsExactly(Lock.JOB, now.plus(ofMinutes(60)));
        pass(ofMinutes(61));
        awaitAge(61);
        assertThat(pending(instance).lock()).isEqualTo(Lock.NONE);

        jobs.executeCommand(new ResetExpiredJobsCmd(
                List.of(jobOf(instance).getId()), jobService.getJobEntityManager(), jobService));

        assertThat(jobs.createJobQuery().unlocked().count()).isOne();
        pass(ofMinutes(1));
        awaitAge(62);
        assertThat(pending(instance).late()).isTrue();
    }

    @Test
    void aJobKeepsItsAgeWhileItsInstanceIsLocked() {
        String instance = order(BOOK);
        lockInstance(instance);
        Instant expiry = now.plus(ofMinutes(60));
        pass(ofMinutes(20));
        awaitAge(20);

        // An executor does this when it can't lock the instance.
        Job job = jobOf(instance);
        jobs.executeCommand(context -> {
            jobService.getJobManager().unacquire(job);
            return null;
        });

        pass(ofMinutes(20));
        awaitAge(40);
        assertThat(pending(instance))
                .extracting(PendingJob::lock, PendingJob::lockedUntil)
                .containsExactly(Lock.INSTANCE, expiry);
    }

    @Test
    void theInstancesLockDoesNotExplainANonExclusiveJob() {
        String instance = order(BOOK);
        lockInstance(instance);
        lab.inbox.sql("update ACT_RU_JOB set EXCLUSIVE_ = false, LOCK_OWNER_ = null, LOCK_EXP_TIME_ = null");

        assertThat(pending(instance).lock()).isEqualTo(Lock.NONE);
    }

    @Test
    void aTimerCountsFromItsDueDate() {
        String instance = order(TIMER);
        pass(ofDays(29));
        assertThat(inbox.search(instance).pendingJobs()).isEmpty();

        pass(ofDays(1).plusMinutes(1));
        awaitAge(1);
        assertThat(pending(instance))
                .extracting(PendingJob::timer, PendingJob::late)
                .containsExactly(true, false);

        jobs.moveTimerToExecutableJob(pending(instance).job());
        pass(ofMinutes(30));
        awaitAge(31);
        assertThat(pending(instance).late()).isTrue();
    }

    @Test
    void aSuspendedInstanceCountsFromItsActivation() {
        List<String> instances = List.of(order(BOOK), order(TIMER));
        pass(ofMinutes(1));
        awaitAge(1);
        instances.forEach(runtime::suspendProcessInstanceById);
        pass(ofDays(40));
        awaitAge(0);

        instances.forEach(runtime::activateProcessInstanceById);

        assertThat(instances).map(each -> pending(each).since()).containsExactly(now, now);
    }

    @Test
    void sendsAndFailedExternalOrUnrelatedJobsAreLeftOut() {
        order(Models.sendTask("send", "orderCompleted", "out", ""));
        order("<serviceTask id=\"work\" flowable:type='external-worker' flowable:topic='work'/>");
        fail(order(BOOK));
        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery().singleResult().getId());
        fail(order(BOOK));
        lab.node.deployProcess(Models.chain("unrelated", BOOK));
        lab.startOrder("unrelated", "1");
        pass(ofDays(1));

        order(BOOK);
        pass(ofMinutes(1));

        awaitAge(1);
        assertThat(inbox.lateJobs(1).groups()).isEmpty();
    }

    private String order(String firstStep) {
        lab.node.deployProcess(Models.chain("order", firstStep, Models.catchEvent("wait")));
        return lab.startOrder("order", "4711");
    }

    private void pass(Duration time) {
        now = now.plus(time);
        engine.getClock().setCurrentTime(Date.from(now));
    }

    private void awaitAge(int minutes) {
        Lab.eventually(
                "the oldest job has been due for " + minutes + " minutes",
                () -> lab.node.pubsub.instanceStatus().jobBacklog().age().equals(ofMinutes(minutes)));
    }

    private PendingJob pending(String instance) {
        List<PendingJob> pending = inbox.search(instance).pendingJobs().stream()
                .filter(job -> job.instance().equals(instance))
                .toList();
        assertThat(pending).hasSize(1);
        return pending.get(0);
    }

    private Job jobOf(String instance) {
        return jobs.createJobQuery().processInstanceId(instance).singleResult();
    }

    /** Locks the job and then its instance, as an executor does. The instance's lock expires with the job's. */
    private void lockInstance(String instance) {
        jobs.executeCommand(new AcquireJobsCmd(engine.getAsyncExecutor()));
        jobs.executeCommand(new LockExclusiveJobCmd(jobOf(instance), jobService));
    }

    private void fail(String instance) {
        assertThatThrownBy(() -> jobs.executeJob(jobOf(instance).getId())).hasStackTraceContaining("missing");
    }
}
