package io.github.flowablepubsub.events;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes inbox events to listeners, and measurements to {@link Measures}. The caller never waits for a listener, and
 * sees no exception that a listener or {@code Measures} throws. Thread safe.
 */
@Internal
public final class EventPublisher {

    private static final Logger log = LoggerFactory.getLogger(EventPublisher.class);

    private static final int CAPACITY = 10_000;

    private final List<InboxListener> listeners;
    private final Measures measures;
    private final ThreadPoolExecutor thread;
    private final ListenerCalls calls = new ListenerCalls();
    private final AtomicLong lost = new AtomicLong();
    private final LogLimit<Measures> failingMeasures = LogLimit.once();

    public EventPublisher(List<InboxListener> listeners, Measures measures) {
        this.listeners = List.copyOf(listeners);
        this.measures = measures;
        this.thread = new ThreadPoolExecutor(
                1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(CAPACITY), Threads.named("pubsub-events"));
        thread.allowCoreThreadTimeOut(true);
    }

    /**
     * Publishes an inbox event, synchronously to {@code Measures} and asynchronously to the listeners. Call this after
     * the reported change has committed.
     */
    public void publish(InboxEvent event) {
        measure(m -> m.happened(event));
        if (event instanceof InboxEvent.Parked parked && parked.reason() == Reason.DUPLICATE_CONFLICT) {
            measure(m -> m.conflicts(parked.message().channel(), 1));
        }
        if (!listeners.isEmpty()) {
            try {
                thread.execute(
                        () -> listeners.forEach(listener -> calls.call(listener, event, () -> listener.on(event))));
            } catch (RejectedExecutionException e) {
                long count = lost.incrementAndGet();
                if (Long.bitCount(count) == 1) { // log only the 1st, 2nd, 4th, 8th... loss, since thousands may be lost
                    log.warn(
                            "Listeners are {} events behind, or the engine is closed; {} are lost so far, this one among them: {}."
                                    + " Let them do less, or hand over to a thread of their own",
                            CAPACITY,
                            count,
                            Texts.printable(event.toString()));
                }
            }
        }
    }

    public void measure(Consumer<Measures> what) {
        try {
            what.accept(measures);
        } catch (RuntimeException | LinkageError e) {
            if (failingMeasures.allows(measures)) {
                log.warn("Metrics fail; the next failures are logged at DEBUG", e);
            } else {
                log.debug("Metrics fail", e);
            }
        }
    }

    /** Lets the listeners catch up if their queue is half full, so that a bulk operation does not overflow it. */
    public void keepPace(Duration timeout) {
        if (thread.getQueue().size() > CAPACITY / 2) {
            flush(timeout);
        }
    }

    /** Waits, up to the timeout, until the listeners have handled all events published so far. */
    public void flush(Duration timeout) {
        try {
            thread.submit(() -> {}).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            log.debug("Listeners have not heard everything", e);
        }
    }

    /** Stops the listener thread permanently, interrupting a listener that blocks it. */
    public void close() {
        thread.shutdownNow();
    }
}
