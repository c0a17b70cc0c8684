package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.channel.DeployedChannels;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the JVM running until the application context stops, on a node that consumes or delivers messages. The plugin's
 * threads are daemons, so an application with neither a web server nor an async executor would otherwise exit when
 * {@code main} returns.
 *
 * <p>An application still exits if it has no inbound channel when {@code main} returns, such as a batch job that only
 * sends.
 */
final class KeepAlive implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(KeepAlive.class);
    private static final long POLL_MILLIS = 200;

    private final boolean worker;
    private final AbstractEngineConfiguration engine;

    /** Released when this bean stops; null while the bean is stopped. */
    private volatile @Nullable CountDownLatch stopped;

    /**
     * Creates the lifecycle bean.
     *
     * @param worker whether this node consumes or delivers messages
     */
    KeepAlive(boolean worker, AbstractEngineConfiguration engine) {
        this.worker = worker;
        this.engine = engine;
    }

    @Override
    public void start() {
        CountDownLatch latch = new CountDownLatch(1);
        stopped = latch;
        if (worker) {
            Thread main = Thread.currentThread();
            Thread thread = new Thread(() -> hold(main, latch), "pubsub-keep-alive");
            thread.setDaemon(false);
            thread.start();
        }
    }

    private void hold(Thread main, CountDownLatch latch) {
        try {
            // Until main returns, the application's runners may still deploy a channel.
            while (main.isAlive() && !main.isDaemon()) {
                if (latch.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            if (hasInboundChannel()) {
                latch.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether an inbound channel is deployed. Queries the database, because the plugin reads a new deployment
     * only a moment later.
     */
    private boolean hasInboundChannel() {
        try {
            return !DeployedChannels.inbound(engine).isEmpty();
        } catch (RuntimeException e) {
            log.debug("Can't read the deployed channels, so the application keeps running", e);
            return true;
        }
    }

    @Override
    public void stop() {
        CountDownLatch latch = stopped;
        stopped = null;
        if (latch != null) {
            latch.countDown();
        }
    }

    @Override
    public boolean isRunning() {
        return stopped != null;
    }

    /**
     * Returns a phase below that of {@link PubSubLifecycle}, so that the JVM stays alive until the plugin has stopped.
     */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }
}
