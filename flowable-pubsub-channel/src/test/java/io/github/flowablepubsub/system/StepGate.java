package io.github.flowablepubsub.system;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * A service task that blocks until the test releases it. The test releases a task only while all relay workers are idle
 * or blocked, so no worker falls behind the others, however loaded the machine is.
 */
final class StepGate implements JavaDelegate {

    static final String BEAN = "stepGate";

    /**
     * The methods in which a relay worker counts as idle, because it blocks there until a process step ends or a timer
     * fires.
     */
    private static final List<String> RESTING_IN =
            List.of("LaneQueue.take", "LocalInstanceLocks.awaitChange", "NodeCapacity.acquireConnection");

    private record Running(String key, Thread thread, CountDownLatch end) {}

    private final Deque<Running> running = new ArrayDeque<>();
    private boolean closed;

    @Override
    public void execute(DelegateExecution execution) {
        Running step = new Running(
                execution.getVariable("auftragId", String.class), Thread.currentThread(), new CountDownLatch(1));
        synchronized (this) {
            if (!closed) {
                return;
            }
            running.add(step);
        }
        Uninterruptibles.awaitUninterruptibly(step.end());
    }

    synchronized void close() {
        closed = true;
    }

    /** Releases all blocked service tasks, and stops blocking new ones. */
    synchronized void open() {
        closed = false;
        running.forEach(step -> step.end().countDown());
        running.clear();
    }

    /** Returns the order ids of the blocked service tasks, oldest first. */
    synchronized List<String> keys() {
        return running.stream().map(Running::key).toList();
    }

    synchronized void endOldest() {
        running.remove().end().countDown();
    }

    /**
     * Returns whether no message is being stored, and each relay worker is blocked in this service task or waits for
     * work or for a lock.
     */
    synchronized boolean relaysAreAtRest() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(stack -> stack.getKey().getName().matches("pubsub-(relay|store)-.*"))
                .allMatch(stack ->
                        isAtRest(stack.getKey(), List.of(stack.getValue()).toString()));
    }

    private boolean isAtRest(Thread worker, String stack) {
        boolean waits = worker.getState() == Thread.State.WAITING || worker.getState() == Thread.State.TIMED_WAITING;
        return running.stream().anyMatch(step -> step.thread().equals(worker))
                || (waits && RESTING_IN.stream().anyMatch(stack::contains))
                || stack.contains("InstanceLocks.lockInDatabase")
                || (waits && !stack.contains("RelayWorkers.work"));
    }
}
