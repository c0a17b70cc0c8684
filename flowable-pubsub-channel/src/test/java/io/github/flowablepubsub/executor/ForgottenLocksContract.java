package io.github.flowablepubsub.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.executor.TimedOrders.Gate;
import io.github.flowablepubsub.executor.TimedOrders.Point;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.support.version.FlowableVersion;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lets a message meet the timer of its wait at each point of the timer's job, and checks the instance's lock. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ForgottenLocksContract {

    /** Whether the job in the executor's hands knows its lock. One that was acquired in bulk does not. */
    enum Acquired {
        ALONE,
        IN_BULK
    }

    private Lab lab;
    private TimedOrders orders;
    private String key;
    private String instance;

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        Database database = kind().create();
        orders = new TimedOrders(database);
        lab = Lab.start(database, orders.beans(), settings -> settings, orders::configure);
        lab.channel("payments", "{}");
        orders.deploy(lab.node.engine);
        orders.pollOften();
    }

    @BeforeEach
    void startOrder() {
        key = UUID.randomUUID().toString();
        instance = lab.startOrder(TimedOrders.PROCESS, key);
    }

    @AfterEach
    void reset() {
        orders.reset();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({
        "BEFORE_RUNNING, ALONE",
        "BEFORE_RUNNING, IN_BULK",
        "RECORDING_FAILURE, ALONE",
        "RECORDING_FAILURE, IN_BULK"
    })
    void anOrderWhoseMessageMeetsItsTimerIsBookedOnce(Point point, Acquired acquired) {
        Gate timer = fireTimerUntil(point, lockingAs(acquired));
        pay();
        assertThat(orders.lockOf(instance)).as("the timer's lock").isNotEmpty();
        assertThat(orders.booked).isEmpty();

        timer.finishJob();

        assertBookedOnce();
    }

    @Test
    void aTimerThatHasLockedNothingLeavesTheLockOfTheRunningBooking() {
        Gate timer = orders.stopAt(Point.BEFORE_LOCKING);
        JobEntity job = orders.fireTimer(instance);
        timer.awaitThread();
        Gate booking = stopBookingOnceLocked();
        pay();
        booking.awaitThread();
        // Two jobs that a node acquires in one millisecond have equal locks.
        job.setLockExpirationTime(
                lab.node.engine.getManagementService().createJobQuery().processInstanceId(instance).list().stream()
                        .map(booked -> ((JobEntity) booked).getLockExpirationTime())
                        .findFirst()
                        .orElseThrow());

        assertLockSurvives(timer);

        booking.open();
        assertBookedOnce();
    }

    @Test
    void aTimerWithAnEmptyLockLeavesTheLockOfTheRunningBooking() {
        assumeFalse(
                FlowableVersion.locksInstanceForJobWithoutLock(), "Only Flowable 6.8.0 and 7.0.0 copy an empty lock");
        Clock clock = lab.node.engine.getProcessEngineConfiguration().getClock();
        // The booking's lock then equals the one that a later Flowable would take for the timer.
        clock.setCurrentTime(Date.from(Instant.now()));
        try {
            Gate timer = fireTimerUntil(Point.BEFORE_RUNNING, ForgottenLocksContract::removeLock);
            Gate booking = stopBookingOnceLocked();
            pay();
            booking.awaitThread();

            assertLockSurvives(timer);

            booking.open();
            assertBookedOnce();
        } finally {
            clock.reset();
        }
    }

    @ParameterizedTest
    @CsvSource({"BEFORE_RUNNING", "RECORDING_FAILURE"})
    void aLockThatHasExpiredAndWasTakenByTheBookingSurvives(Point point) {
        Gate timer = fireTimerUntil(
                point, job -> job.setLockExpirationTime(Date.from(Instant.now().minusSeconds(1))));
        Gate booking = stopBookingOnceLocked();
        pay();
        booking.awaitThread();

        assertLockSurvives(timer);

        booking.open();
        assertBookedOnce();
    }

    /** A node whose clock is ahead takes a lock that has not expired by this node's clock. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    BEFORE_RUNNING    | ALONE   | LOCK_OWNER_ = 'another node'
                    RECORDING_FAILURE | IN_BULK | LOCK_OWNER_ = 'another node'
                    BEFORE_RUNNING    | IN_BULK | LOCK_TIME_ = LOCK_TIME_ + interval '1' hour
                    RECORDING_FAILURE | ALONE   | LOCK_TIME_ = LOCK_TIME_ + interval '1' second
                    """)
    void theLockOfAnotherNodeOrJobSurvives(Point point, Acquired acquired, String otherLock) {
        Gate timer = fireTimerUntil(point, lockingAs(acquired));
        pay();
        setOnInstance(otherLock);

        assertLockSurvives(timer);

        setOnInstance("LOCK_TIME_ = null, LOCK_OWNER_ = null");
        assertBookedOnce();
    }

    private Gate fireTimerUntil(Point point, Consumer<JobEntity> beforeLocking) {
        Gate locking = orders.stopAt(Point.BEFORE_LOCKING);
        JobEntity job = orders.fireTimer(instance);
        locking.awaitThread();
        beforeLocking.accept(job);
        Gate timer = orders.stopAt(point);
        locking.open();
        timer.awaitThread();
        return timer;
    }

    private static Consumer<JobEntity> lockingAs(Acquired acquired) {
        if (acquired == Acquired.ALONE) {
            return job -> {};
        }
        assumeTrue(
                FlowableVersion.locksInstanceForJobWithoutLock(), "This Flowable takes no lock that it could forget");
        return ForgottenLocksContract::removeLock;
    }

    private static void removeLock(JobEntity job) {
        job.setLockOwner(null);
        job.setLockExpirationTime(null);
    }

    /** Once the booking runs, its transaction locks the instance's row, which would hide an attempt to clear the lock. */
    private Gate stopBookingOnceLocked() {
        return orders.stopAt(Point.BEFORE_RUNNING);
    }

    private void pay() {
        lab.complete("payments", key, "DONE");
    }

    private void setOnInstance(String columns) {
        lab.database.update("update ACT_RU_EXECUTION set " + columns + " where ID_ = '" + instance + "'");
    }

    private void assertLockSurvives(Gate timer) {
        List<String> lock = orders.lockOf(instance);
        timer.finishJob();
        assertThat(orders.lockOf(instance)).isNotEmpty().isEqualTo(lock);
    }

    private void assertBookedOnce() {
        orders.awaitEnd(instance);
        assertThat(orders.booked).containsExactly(instance);
    }
}
