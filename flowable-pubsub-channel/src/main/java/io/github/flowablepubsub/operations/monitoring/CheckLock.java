package io.github.flowablepubsub.operations.monitoring;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the checks run one after another, so that they usually need only one of the application's connections. A turn
 * expires, so one check that hangs does not hold up the others. Two do, or they could exhaust a small pool. Thread safe.
 */
final class CheckLock {
    private final Semaphore connections = new Semaphore(2, /* fair= */ true);
    private final Duration length;
    private @Nullable Thread holder;
    private long expiresAt;

    CheckLock(Duration length) {
        this.length = length;
    }

    /** Runs the work once the current turn has ended or expired. */
    void run(Runnable work) throws InterruptedException {
        connections.acquire();
        try {
            take();
            work.run();
        } finally {
            release();
            connections.release();
        }
    }

    private synchronized void take() throws InterruptedException {
        while (holder != null && expiresAt - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, expiresAt - System.nanoTime());
        }
        holder = Thread.currentThread();
        expiresAt = System.nanoTime() + length.toNanos();
    }

    private synchronized void release() {
        if (Thread.currentThread().equals(holder)) {
            holder = null;
            notifyAll();
        }
    }
}
