package io.github.flowablepubsub.crash;

import static io.github.flowablepubsub.crash.JobNode.THREADS;
import static io.github.flowablepubsub.crash.JobNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.crash.JobNode.Point;
import io.github.flowablepubsub.engine.FastHeartbeat;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Silences a node that has jobs, with Flowable's default lock time of an hour, and counts how often steps begin. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DeadNodeContract {

    private static final int QUEUED = 4;
    private static final int ORDERS = THREADS + QUEUED;

    private final List<JobNode> nodes = new ArrayList<>();
    private PubSubServer server;
    private Database database;
    private LogLines log;

    abstract TestDatabase kind();

    @BeforeAll
    void deploy() {
        database = kind().create();
        server = PubSubServer.start();
        JobNode.deploy(database, server);
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void captureLog() {
        log = new LogLines();
    }

    @AfterEach
    void clear() {
        log.close();
        nodes.forEach(JobNode::revive);
        nodes.subList(1, nodes.size()).forEach(JobNode::close);
        try (JobNode first = nodes.get(0)) {
            first.awaitIdleAfter(0);
            RuntimeService runtime = first.node.engine.getRuntimeService();
            runtime.createProcessInstanceQuery()
                    .list()
                    .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "test is over"));
        } finally {
            nodes.clear();
            database.update("delete from BEGUN");
        }
    }

    @Test
    void theJobsOfAKilledNodeRunElsewhere_andOnlyThoseThatHadBegunLoseARetry() {
        JobNode survivor = start().holdAt(Point.BEFORE_LOCK);
        JobNode victim = start();
        victim.startHeld("booking", ORDERS);

        victim.plug.pull();

        awaitJobsOf(survivor.owner(), ORDERS);
        assertThat(database.count("ACT_RU_JOB", "RETRIES_ = 2 and EXCEPTION_MSG_ like '%fell silent%'"))
                .isEqualTo(THREADS);
        assertThat(database.count("ACT_RU_JOB", "RETRIES_ = 3 and EXCEPTION_MSG_ is null"))
                .isEqualTo(QUEUED);
        eventually("the counter to go", () -> counters(victim.owner()) == 0);

        // The node was only cut off: its steps now fail, and it takes the other jobs from its queue.
        victim.revive();
        victim.awaitIdleAfter(ORDERS);
        assertThat(jobsOf(survivor.owner())).isEqualTo(ORDERS);

        survivor.letGo(Point.BEFORE_LOCK);
        awaitBooked(ORDERS);
        assertThat(Collections.frequency(begins().values(), 2L)).isEqualTo(THREADS);
        assertThat(Collections.frequency(begins().values(), 1L)).isEqualTo(QUEUED);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_LOCK", "BEFORE_RUN"})
    void noStepBeginsTwiceIfTheStepsExhaustThePool(Point ofNewOwner) {
        JobNode survivor = start().holdAt(ofNewOwner);
        JobNode starved = start(options -> options.connections = THREADS);
        starved.startHeld("booking", ORDERS);

        survivor.awaitAt(ofNewOwner, QUEUED);
        awaitKeptLocks(starved.owner());
        assertThat(jobsOf(starved.owner())).isEqualTo(THREADS);
        PendingJob running = lateJobs(survivor, THREADS).get(0);
        assertThat(inbox(survivor).retryJob(running.instance(), running.job(), "erika", null))
                .as("the retry of a job whose transaction is open")
                .isFalse();

        starved.letGo(Point.IN_STEP);
        starved.awaitIdleAfter(ORDERS);
        assertThat(jobsOf(survivor.owner())).isEqualTo(QUEUED);
        assertThat(database.count("ACT_RU_EXECUTION", "LOCK_OWNER_ = '" + survivor.owner() + "'"))
                .isEqualTo(ofNewOwner == Point.BEFORE_RUN ? QUEUED : 0);

        survivor.letGo(ofNewOwner);
        assertBookedAndBegunOnce(ORDERS);
    }

    @Test
    void aNodeThatPausesJustBeforeItsStepLeavesTheStepToTheNewOwner() {
        JobNode survivor = start().holdAt(Point.BEFORE_LOCK);
        JobNode paused = start().holdAt(Point.BEFORE_ROW_LOCK);
        paused.start("booking", "order");
        paused.awaitAt(Point.BEFORE_ROW_LOCK, 1);
        paused.refusesStatements = true;
        awaitJobsOf(survivor.owner(), 1);

        paused.revive();
        paused.awaitIdleAfter(1);

        assertThat(begins()).isEmpty();
        survivor.letGo(Point.BEFORE_LOCK);
        assertBookedAndBegunOnce(1);
    }

    @Test
    void aFailureThatIsRecordedAfterAPauseDoesNotCountAgainstTheNewOwner() {
        JobNode survivor = start().holdAt(Point.BEFORE_LOCK);
        JobNode paused = start();
        AtomicBoolean failed = new AtomicBoolean();
        paused.inStep = order -> {
            failed.set(true);
            throw new IllegalStateException("the step fails");
        };
        paused.onStatement = sql -> {
            if (sql.contains("ACT_RU_JOB") && JobNode.isInJob(Thread.currentThread()) && failed.getAndSet(false)) {
                paused.refusesStatements = true;
                awaitJobsOf(survivor.owner(), 1);
                paused.revive();
            }
        };

        paused.start("booking", "order");

        survivor.awaitAt(Point.BEFORE_LOCK, 1);
        paused.awaitIdleAfter(1);
        assertThat(database.count("ACT_RU_JOB", "RETRIES_ = 2 and LOCK_OWNER_ = '" + survivor.owner() + "'"))
                .isOne();
        survivor.letGo(Point.BEFORE_LOCK);
        awaitBooked(1);
    }

    @Test
    void aDatabaseOutageDoesNotCountAsSilence() {
        JobNode early = start();
        JobNode late = start();
        late.startHeld("booking", ORDERS);

        early.heartbeats.set(0);
        nodes.forEach(node -> node.refusesStatements = true);
        sleepForHeartbeats(40); // twice the timeout
        early.refusesStatements = false;
        early.heartbeats.set(5);
        eventually("the first node to be back", () -> early.heartbeats.get() == 0);
        sleepForHeartbeats(5); // time for a wrong release

        assertThat(jobsOf(late.owner())).isEqualTo(ORDERS);
        late.revive();
        assertBookedAndBegunOnce(ORDERS);
    }

    @Test
    void aCleanShutdownRemovesItsCounter_unlessItLeavesALock() {
        JobNode survivor = start();
        JobNode clean = start();
        String cleanOwner = clean.owner();
        assertThat(counters(cleanOwner)).isOne();
        clean.close();
        assertThat(counters(cleanOwner)).isZero();

        JobNode leaving = start();
        String owner = leaving.owner();
        acquireTimer(survivor.start("timed", "order"), owner);
        leaving.close();

        awaitBooked(1);
        eventually("the counter to go", () -> counters(owner) == 0);
    }

    @Test
    void aHeartbeatDuringTheShutdownLeavesNoCounter() {
        start(options -> options.fast = false); // too slow to remove the counter itself
        JobNode clean = start();
        String owner = clean.owner();
        CompletableFuture<Thread> beating = new CompletableFuture<>();
        CountDownLatch removing = new CountDownLatch(1);
        Thread closing = Thread.currentThread();
        clean.onStatement = sql -> {
            if (Thread.currentThread().getName().contains("heartbeat") && sql.contains("REV_ = REV_ + 1")) {
                beating.complete(Thread.currentThread());
                var unused = Uninterruptibles.awaitUninterruptibly(removing, Duration.ofMinutes(1));
            } else if (Thread.currentThread().equals(closing) && sql.contains("delete from ACT_GE_PROPERTY")) {
                removing.countDown();
                // Lets the heartbeat overtake the removal, unless a row lock holds it back.
                Uninterruptibles.joinUninterruptibly(beating.join(), Duration.ofSeconds(1));
            }
        };
        eventually("a heartbeat", beating::isDone);

        clean.node.close();

        eventually("the heartbeat to end", () -> !beating.join().isAlive());
        assertThat(counters(owner)).isZero();
    }

    @Test
    void anOwnerWithoutACounterKeepsItsLocks() {
        JobNode survivor = start();
        JobNode victim = start();
        victim.startHeld("booking", 2);
        String kept =
                database.strings("select PROCESS_INSTANCE_ID_ from ACT_RU_JOB").get(0);
        acquireTimer(survivor.start("timed", "timed"), "older node");
        survivor.heartbeats.set(0);
        victim.plug.pull();
        database.update("update ACT_RU_JOB set LOCK_OWNER_ = 'older node' where PROCESS_INSTANCE_ID_ = '" + kept + "'");
        database.update("update ACT_RU_EXECUTION set LOCK_OWNER_ = 'older node' where ID_ = '" + kept + "'");
        survivor.revive();

        awaitBooked(1);
        eventually("the counter to go", () -> counters(victim.owner()) == 0);

        for (String table : List.of("ACT_RU_JOB", "ACT_RU_TIMER_JOB", "ACT_RU_EXECUTION")) {
            assertThat(database.count(table, "LOCK_OWNER_ = 'older node'")).isOne();
        }
        String job = database.strings("select ID_ from ACT_RU_JOB").get(0);
        assertThat(inbox(survivor).retryJob(kept, job, "erika", null)).isFalse();
        assertThat(inbox(survivor).lateJobs(10).groups()).isEmpty();
    }

    @Test
    void aNodeWithAFixedLockOwnerReleasesTheLocksOfItsLastRunAtOnce() {
        JobNode crashed = start(options -> options.executor.setLockOwner("pod-0"));
        crashed.startHeld("booking", ORDERS);
        crashed.plug.pull();

        start(options -> options.executor.setLockOwner("pod-0"));

        awaitBooked(ORDERS);
        assertThat(database.count("BEGUN", "1 = 1")).isEqualTo(THREADS + ORDERS);
    }

    @Test
    void underTheGlobalAcquireLockJobsAreReleased_andTimersAreLeftToAnOperator() {
        JobNode survivor = start(options -> {
            options.runsJobs = false;
            options.executor.setGlobalAcquireLockEnabled(true);
        });
        for (int i = 0; i < ORDERS; i++) {
            survivor.start("booking", "order" + i);
        }
        JobNode silent = start(options -> {
                    options.runsJobs = false;
                    options.executor.setGlobalAcquireLockEnabled(true);
                })
                .holdAt(Point.IN_STEP);
        silent.executor().start();
        silent.awaitAt(Point.IN_STEP, THREADS);
        awaitJobsOf(silent.owner(), ORDERS);
        acquireTimer(survivor.start("timed", "timed"), silent.owner());
        // The node keeps its queue, but acquires nothing more, as if it were paused.
        silent.stopAcquiring();

        silent.heartbeats.set(0);
        survivor.holdAt(Point.BEFORE_LOCK).executor().start();

        awaitJobsOf(survivor.owner(), QUEUED);
        PendingJob timer = lateJobs(survivor, THREADS + 1).stream()
                .filter(PendingJob::timer)
                .findAny()
                .orElseThrow();
        assertThat(inbox(survivor).retryJob(timer.instance(), timer.job(), "erika", null))
                .isTrue();
        silent.revive();
        silent.awaitIdleAfter(ORDERS);
        survivor.letGo(Point.BEFORE_LOCK);
        awaitBooked(ORDERS + 1);
        assertThat(begins().values()).hasSize(ORDERS).containsOnly(1L);
    }

    @Test
    void aJobThatKillsItsNodeEndsAsADeadLetter() {
        start(options -> options.runsJobs = false);
        JobNode victim = start().holdAt(Point.IN_STEP);

        victim.start("booking", "poison");

        for (int attempt = 1; attempt <= 3; attempt++) {
            victim.awaitAt(Point.IN_STEP, attempt);
            // A counter that stops at its first revision equals the next one, which is then removed once more.
            String raised = "VALUE_ = '" + victim.owner() + "' and REV_ > 1";
            eventually("a second heartbeat", () -> database.count("ACT_GE_PROPERTY", raised) == 1);
            victim.plug.pull();
            eventually("the counter to go", () -> counters(victim.owner()) == 0);
            victim.plug.plugIn();
            eventually("the node to be back", () -> counters(victim.owner()) == 1);
        }
        assertThat(database.strings("select EXCEPTION_MSG_ from ACT_RU_DEADLETTER_JOB"))
                .singleElement()
                .asString()
                .contains(victim.owner(), "fell silent");
        assertThat(begins()).containsEntry("poison", 3L);
    }

    @Test
    void aSendIsReleasedOnlyWhenItsTransactionHasEnded() {
        int sends = 3;
        start();
        JobNode victim = start();
        victim.startHeld("sending", sends);

        victim.refusesStatements = true;
        awaitKeptLocks(victim.owner());
        assertThat(jobsOf(victim.owner())).isEqualTo(sends);
        assertThat(begins().values()).hasSize(sends).containsOnly(1L);

        victim.plug.pull();
        awaitBooked(sends);
        assertThat(server.stats("out").unacked()).isEqualTo(sends);
    }

    /** The job of an asynchronous message or signal is exclusive, but names no instance, and so locks none. */
    @Test
    void anAsynchronousEventOfASilentNodeBeginsOnce() {
        start();
        JobNode victim = start().holdAt(Point.IN_STEP);
        RuntimeService runtime = victim.node.engine.getRuntimeService();
        Execution wait = runtime.createExecutionQuery()
                .processInstanceId(victim.start("notified", "order"))
                .activityId("wait")
                .singleResult();
        runtime.messageEventReceivedAsync(Models.MESSAGE, wait.getId());
        victim.awaitAt(Point.IN_STEP, 1);

        victim.heartbeats.set(0);
        eventually("a release", () -> !log.about(victim.owner() + " is silent").isEmpty());
        assertThat(jobsOf(victim.owner())).isOne();

        victim.revive();
        assertBookedAndBegunOnce(1);
    }

    @Test
    void aNonExclusiveJobIsLateAtOnce_andAnOperatorCanRetryIt() {
        JobNode survivor = start(options -> options.runsJobs = false);
        JobNode victim = start();
        victim.startHeld("nonExclusive", 1);
        String instance =
                database.strings("select PROCESS_INSTANCE_ID_ from ACT_RU_JOB").get(0);
        String job = database.strings("select ID_ from ACT_RU_JOB").get(0);
        assertThat(inbox(survivor).retryJob(instance, job, "erika", null)).isFalse();

        victim.plug.pull();

        assertThat(lateJobs(survivor, 1)).extracting(PendingJob::job).containsExactly(job);
        assertThat(jobsOf(victim.owner())).isOne();
        assertThat(inbox(survivor).retryJob("other", job, "erika", null)).isFalse();
        assertThat(inbox(survivor).retryJob(instance, "\0😀", "erika", null)).isFalse();
        assertThat(inbox(survivor).retryJob(instance, job, "erika", "pod is gone"))
                .isTrue();
        assertThat(database.count("FLW_PUBSUB_AUDIT", "ACTOR_ = 'erika' and INSTANCE_ID_ = '" + instance + "'"))
                .isOne();
        survivor.executor().start();
        awaitBooked(1);
    }

    @Test
    void withTheReleaseSwitchedOffAnExclusiveJobWaitsForAnOperator() {
        JobNode survivor = start(options -> options.releases = false);
        JobNode victim = start();
        victim.startHeld("booking", 1);

        victim.plug.pull();

        PendingJob late = lateJobs(survivor, 1).get(0);
        assertThat(jobsOf(victim.owner())).isOne();
        assertThat(inbox(survivor).retryJob(late.instance(), late.job(), "erika", null))
                .isTrue();
        awaitBooked(1);
    }

    @Test
    void theAppsJobsRunNoStatementOfThePluginOnAHealthyNode() {
        JobNode node = start(options -> options.fast = false);
        List<String> statements = new CopyOnWriteArrayList<>();
        node.onStatement = sql -> {
            if (JobNode.isInJob(Thread.currentThread())) {
                statements.add(sql);
            }
        };

        node.start("booking", "exclusive");
        node.start("nonExclusive", "other");

        awaitBooked(2);
        assertThat(statements).noneMatch(sql -> sql.contains("FLW_PUBSUB") || sql.contains("for update"));
        assertThat(statements)
                .filteredOn(sql -> sql.matches("(?is)\\s*select.*from\\s+ACT_RU_JOB\\s.*where\\s+(\\w+\\.)?ID_ = .*"))
                .as("Flowable's own read of each job")
                .hasSize(2);
    }

    private JobNode start() {
        return start(options -> {});
    }

    private JobNode start(Consumer<JobNode.Options> options) {
        JobNode node = new JobNode(database, server.endpoint(), options);
        nodes.add(node);
        return node;
    }

    /** Leaves the instance's timer as an executor does between acquiring and firing it. */
    private void acquireTimer(String instance, String owner) {
        database.update("update ACT_RU_TIMER_JOB set LOCK_OWNER_ = '" + owner + "', LOCK_EXP_TIME_ = DUEDATE_"
                + " where PROCESS_INSTANCE_ID_ = '" + instance + "'");
        database.update(
                "update ACT_RU_TIMER_JOB set DUEDATE_ = CREATE_TIME_ where PROCESS_INSTANCE_ID_ = '" + instance + "'");
    }

    private static PubSubInboxService inbox(JobNode node) {
        return node.node.pubsub.inbox();
    }

    private static List<PendingJob> lateJobs(JobNode node, int expected) {
        List<PendingJob> late = new CopyOnWriteArrayList<>();
        eventually(expected + " late jobs", () -> {
            late.clear();
            inbox(node).lateJobs(10).groups().forEach(group -> late.addAll(group.jobs()));
            return late.size() == expected;
        });
        assertThat(late).extracting(PendingJob::lock).containsOnly(PendingJob.Lock.SILENT_NODE);
        return late;
    }

    private void awaitKeptLocks(String owner) {
        eventually("a release that leaves locks", () -> !log.about(owner + " is silent, and keeps")
                .isEmpty());
    }

    private void awaitJobsOf(String owner, int jobs) {
        eventually(owner + " to have " + jobs + " jobs", () -> jobsOf(owner) == jobs);
    }

    private void awaitBooked(int orders) {
        eventually(orders + " bookings", () -> database.count("ACT_RU_TASK", "1 = 1") == orders);
    }

    private void assertBookedAndBegunOnce(int orders) {
        awaitBooked(orders);
        assertThat(begins().values()).hasSize(orders).containsOnly(1L);
    }

    private long jobsOf(String owner) {
        return database.count("ACT_RU_JOB", "LOCK_OWNER_ = '" + owner + "'");
    }

    private long counters(String owner) {
        return database.count("ACT_GE_PROPERTY", "VALUE_ = '" + owner + "'");
    }

    private Map<String, Long> begins() {
        return JobNode.begins(database);
    }

    private static void sleepForHeartbeats(int heartbeats) {
        Uninterruptibles.sleepUninterruptibly(FastHeartbeat.INTERVAL.multipliedBy(heartbeats));
    }
}
