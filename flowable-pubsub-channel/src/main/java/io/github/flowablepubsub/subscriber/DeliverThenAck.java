package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.delivery.DirectDelivery;
import io.github.flowablepubsub.delivery.DirectDelivery.Busy;
import io.github.flowablepubsub.delivery.DirectDelivery.Result;
import io.github.flowablepubsub.delivery.DirectDelivery.Waiter;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles received messages for {@code policy.ack: afterCorrelation}. Each message is delivered on the subscriber's
 * callback thread, and acked after the commit. A message that is not delivered is nacked, unless its process instance
 * is busy, in which case the message is held and retried. Thread safe.
 */
final class DeliverThenAck extends MessageIntake {

    private final DirectDelivery delivery;
    private final int threads;
    private final HeldMessages held;

    private volatile boolean stopping;

    /**
     * The threads that are delivering a message. Guarded by this object's lock, so that a thread is never interrupted
     * after it has moved on to another task.
     */
    private final Set<Thread> busy = new HashSet<>();

    DeliverThenAck(RegisteredChannel channel, IntakeContext context, DirectDelivery delivery, int threadsPerStream) {
        super(channel.id(), context);
        this.delivery = delivery;
        var consumer = channel.config().consumer();
        int all = threadsPerStream * consumer.parallelPullCount();
        int cap = consumer.maxConcurrentDeliveries();
        this.threads = cap == 0 ? all : Math.min(all, cap);
        this.held = new HeldMessages(channel.id(), threads, this::deliver);
    }

    @Override
    int threads() {
        return threads;
    }

    @Override
    void add(OutstandingMessage received) {
        held.deliverOrHold(received);
    }

    @Override
    void releaseAbandoned() {
        held.releaseAbandoned();
    }

    /**
     * Delivers a message, and acks or nacks it. If the receiving instance is busy, the message stays outstanding, and
     * {@code waiter} is registered to retry the delivery later.
     */
    private void deliver(OutstandingMessage received, Waiter waiter) {
        Busy busyInstance = null;
        enter();
        try {
            if (!received.followsNacked()) {
                busyInstance = deliverWithRetries(received, waiter);
            }
        } finally {
            leave();
            if (busyInstance == null) {
                delivery.stopWaiting(waiter);
                nackInOrder(List.of(received));
            } else {
                delivery.startWaiting(waiter, busyInstance);
            }
        }
    }

    /**
     * Delivers a message, and keeps retrying on this thread while the channel is paused, or the database or the schema
     * service fails.
     *
     * @return the busy instance that the message must wait for; otherwise null
     */
    private @Nullable Busy deliverWithRetries(OutstandingMessage received, Waiter waiter) {
        try (DatabaseWaits.Wait wait = databaseWaits.begin(() -> isStopped(received))) {
            boolean finished = false;
            while (!finished && !isStopped(received)) {
                try {
                    AttemptResult attempt = context.channels()
                            .find(channel)
                            .map(current -> deliverWithinMemory(current, received, waiter))
                            .orElse(null);
                    if (attempt != null && attempt.result() instanceof Busy busyInstance) {
                        return busyInstance;
                    }
                    // Leave the instance's queue, so that other messages for the instance don't wait while this message
                    // is retried.
                    delivery.stopWaiting(waiter);
                    finished = attempt == null || handleResult(received, attempt, wait);
                } catch (SchemaUnavailableException e) {
                    wait.retryWithoutTimeout();
                } catch (RuntimeException | OutOfMemoryError e) {
                    finished = backOffOrGiveUp(wait, e);
                }
            }
            return null;
        }
    }

    /**
     * Handles the result of a delivery attempt. Returns false if the message needs another attempt. Otherwise the
     * message is acked, or the caller nacks it.
     */
    private boolean handleResult(OutstandingMessage received, AttemptResult attempt, DatabaseWaits.Wait wait) {
        Result result = attempt.result();
        if (result instanceof DirectDelivery.Committed done) {
            ack(List.of(received), done.stored());
            committed(done.stored());
        } else if (result instanceof DirectDelivery.Outage outage) {
            return backOffOrGiveUp(wait, outage.failure());
        } else if (result instanceof DirectDelivery.Paused) {
            context.pauses().awaitResume(channel, () -> isStopped(received));
            wait.retryWithoutTimeout();
            return false;
        } else if (result instanceof DirectDelivery.Rejected rejected) {
            if (rejected.reason() == Reason.INFRASTRUCTURE_FAILED
                    && wait.retryAlone(rejected.error(), () -> isFull(received.session()))) {
                return false;
            }
            delivery.report(attempt.row(), rejected);
        }
        return true;
    }

    /**
     * Sleeps before the next attempt, and returns false. If the database has been unavailable for too long, restarts
     * the subscriber, which nacks all outstanding messages, and returns true.
     */
    private boolean backOffOrGiveUp(DatabaseWaits.Wait wait, Throwable failure) {
        if (wait.retryAfter(failure)) {
            return false;
        }
        restartSubscriber();
        return true;
    }

    /** Returns whether all delivery threads are busy, or flow control keeps further messages from arriving. */
    private synchronized boolean isFull(PullSession session) {
        return busy.size() >= threads || session.flow.isUsedUp();
    }

    private boolean isStopped(OutstandingMessage received) {
        return stopping
                || received.session().isAbandoned()
                || Thread.currentThread().isInterrupted();
    }

    private record AttemptResult(NewMessage row, Result result) {}

    private AttemptResult deliverWithinMemory(RegisteredChannel current, OutstandingMessage received, Waiter waiter) {
        long bytes = received.size() + current.inflatedSize(received.message().getData());
        return context.capacity().delivering().withRoomFor(channel, bytes, () -> {
            NewMessage row = read(current, List.of(received)).get(0).row();
            return new AttemptResult(row, delivery.deliver(row, waiter, () -> isStopped(received)));
        });
    }

    private synchronized void enter() {
        busy.add(Thread.currentThread());
    }

    private synchronized void leave() {
        busy.remove(Thread.currentThread());
        var unused = Thread.interrupted(); // clear the interrupt flag, because the client library reuses this thread
        notifyAll();
    }

    /**
     * Waits for the running deliveries, and interrupts those that exceed the timeout. Queued messages are nacked when
     * they reach a callback thread.
     */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
        held.release();
        awaitOrInterrupt(timeoutMillis);
    }

    private synchronized void awaitOrInterrupt(long timeoutMillis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        try {
            while (!busy.isEmpty() && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        busy.forEach(Thread::interrupt);
    }
}
