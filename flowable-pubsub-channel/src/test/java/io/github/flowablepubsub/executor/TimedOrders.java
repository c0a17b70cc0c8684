package io.github.flowablepubsub.executor;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.service.impl.asyncexecutor.ExecuteAsyncRunnable;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.job.service.impl.cmd.LockExclusiveJobCmd;
import org.flowable.job.service.impl.persistence.entity.JobEntity;

/**
 * Orders that wait for a message with a timeout, and are then booked by an exclusive job. Flowable's own executor runs
 * the timer's job, and a test stops its thread at the point where the message is to meet it.
 */
final class TimedOrders {
    static final String PROCESS = "timedOrder";

    /** Where an executor's thread can be stopped. */
    enum Point {
        BEFORE_LOCKING,
        /** The instance is locked. A delivery now removes the job before it runs. */
        BEFORE_RUNNING,
        /** The job has failed, and its retry is about to be written. A delivery now makes that write fail. */
        RECORDING_FAILURE
    }

    /** Stops the first thread that reaches its point. */
    static final class Gate {
        private final CountDownLatch opened = new CountDownLatch(1);
        private volatile Thread thread;

        Thread awaitThread() {
            eventually("a thread to reach the gate", () -> thread != null);
            return thread;
        }

        void open() {
            opened.countDown();
        }

        /** Lets the thread go on, and waits until it has left its job. */
        void finishJob() {
            open();
            eventually("the job's thread to finish", () -> Arrays.stream(thread.getStackTrace())
                    .noneMatch(frame -> frame.getClassName().equals(ExecuteAsyncRunnable.class.getName())));
        }
    }

    final List<String> booked = new CopyOnWriteArrayList<>();

    private final Map<Point, Gate> armed = new ConcurrentHashMap<>();
    private final List<Gate> gates = new CopyOnWriteArrayList<>();
    private final Database database;
    private ProcessEngine engine;

    TimedOrders(Database database) {
        this.database = database;
    }

    Map<Object, Object> beans() {
        JavaDelegate book = execution -> booked.add(execution.getProcessInstanceId());
        JavaDelegate remind = execution -> {
            throw new IllegalStateException("The timer's step fails");
        };
        return Map.of("book", book, "remind", remind);
    }

    void configure(ProcessEngineConfigurationImpl configuration) {
        configuration.setCustomPreCommandInterceptors(List.of(new AbstractCommandInterceptor() {
            @Override
            public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
                if (command instanceof LockExclusiveJobCmd) {
                    reach(Point.BEFORE_LOCKING);
                } else if (command instanceof ExecuteAsyncRunnableJobCmd) {
                    reach(Point.BEFORE_RUNNING);
                }
                return next.execute(config, command, executor);
            }
        }));
    }

    void deploy(ProcessEngine to) {
        engine = to;
        String steps = Models.chainOf(
                "<receiveTask id=\"wait\">" + Models.eventOf("orderCompleted") + "</receiveTask>",
                "<serviceTask id=\"book\" flowable:async=\"true\" flowable:delegateExpression=\"${book}\"/>");
        String timeout =
                """
                <boundaryEvent id="timeout" attachedToRef="wait">
                  <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
                </boundaryEvent>
                """
                        + Models.service("remind", "remind")
                        + Models.flow("timeout", "remind");
        engine.getRepositoryService()
                .createDeployment()
                .addString("timed.bpmn20.xml", Models.definitions(PROCESS, steps + timeout))
                .deploy();
        engine.getRuntimeService()
                .addEventListener(new RetryListener(), FlowableEngineEventType.JOB_RETRIES_DECREMENTED);
    }

    /** Makes the executor look for jobs often. A booking that finds its instance locked waits for the next look. */
    void pollOften() {
        var executor = engine.getProcessEngineConfiguration().getAsyncExecutor();
        executor.shutdown();
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(100);
        executor.start();
    }

    Gate stopAt(Point point) {
        Gate gate = new Gate();
        gates.add(gate);
        armed.put(point, gate);
        return gate;
    }

    /** Hands the instance's timer to the executor, and returns the very object that the executor's thread works with. */
    JobEntity fireTimer(String instance) {
        ManagementService jobs = engine.getManagementService();
        return (JobEntity) jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }

    /** Fires the timer, and waits until its thread stands at the point. */
    Gate fireTimerUntil(Point point, String instance) {
        Gate gate = stopAt(point);
        fireTimer(instance);
        gate.awaitThread();
        return gate;
    }

    /** Returns the owner and expiry of the instance's lock; empty if it has none. */
    List<String> lockOf(String instance) {
        return database.strings("select concat(LOCK_OWNER_, ' ', LOCK_TIME_) from ACT_RU_EXECUTION"
                + " where LOCK_TIME_ is not null and ID_ = '" + instance + "'");
    }

    void awaitEnd(String instance) {
        eventually("the order to end", () -> database.count("ACT_RU_EXECUTION", "ID_ = '" + instance + "'") == 0);
    }

    /** Opens all gates, and deletes the orders that are left, whose jobs would reach the gates of the next test. */
    void reset() {
        armed.clear();
        gates.forEach(Gate::open);
        RuntimeService runtime = engine.getRuntimeService();
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> runtime.createProcessInstanceQuery()
                        .list()
                        .forEach(left -> runtime.deleteProcessInstance(left.getId(), null)));
        booked.clear();
    }

    private void reach(Point point) {
        Gate gate = armed.remove(point);
        if (gate != null) {
            // A failure that can't be recorded ends the executor's thread. Awaitility would fail the test for that.
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {});
            gate.thread = Thread.currentThread();
            Uninterruptibles.awaitUninterruptibly(gate.opened);
        }
    }

    private final class RetryListener extends AbstractFlowableEventListener {
        @Override
        public void onEvent(FlowableEvent event) {
            reach(Point.RECORDING_FAILURE);
        }

        @Override
        public boolean isFailOnException() {
            return false;
        }
    }
}
