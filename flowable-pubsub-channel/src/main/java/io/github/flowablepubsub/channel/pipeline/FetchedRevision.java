package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.reading.SchemaDecoder;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One schema revision, fetched on a thread of its own and retried with exponential backoff. Threads that read a message
 * may hold a database connection, so they wait only briefly for the first attempt, and never for a retry. Thread safe.
 */
final class FetchedRevision {
    private static final Logger log = LoggerFactory.getLogger(FetchedRevision.class);

    /** How long threads that need the revision wait for the first fetch attempt, measured from that attempt's start. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /**
     * How long to cache Pub/Sub's refusal to return the revision. The time is short, so that a retry succeeds soon
     * after a missing IAM role has been granted.
     */
    private static final Duration REFUSAL_TIME_TO_LIVE = Duration.ofSeconds(2);

    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(8));

    /** The number of consecutive failed fetches that count as an outage. A single failure should not affect health. */
    private static final int OUTAGE_FAILURES = 2;

    private final String name;
    private final SchemaDecoder main;
    private final SchemaRevisions.Service service;

    private @Nullable SchemaDecoder fetched;
    private @Nullable UnreadableException refusal;
    private String failure = "";
    private int failures;
    private boolean running;
    private long started;
    private long due = System.nanoTime();

    FetchedRevision(String name, SchemaDecoder main, SchemaRevisions.Service service) {
        this.name = name;
        this.main = main;
        this.service = service;
    }

    /** Returns the decoder for messages of this revision; see {@link SchemaRevisions#decoder}. */
    synchronized SchemaDecoder decoder(RegisteredChannel channel) {
        if (fetched == null) {
            startIfDue(channel);
            awaitFirstAttempt();
        }
        if (fetched != null) {
            return fetched;
        } else if (refusal != null) {
            throw new UnreadableException(String.valueOf(refusal.getMessage()), refusal);
        }
        throw new SchemaUnavailableException(
                failures == 0 ? "Schema revision " + name + " is still being fetched" : failure);
    }

    /** Returns why fetching keeps failing, or null; see {@link SchemaRevisions#outage}. */
    synchronized @Nullable String outage(RegisteredChannel channel) {
        if (failures > 0) {
            startIfDue(channel);
        }
        return failures >= OUTAGE_FAILURES ? failure : null;
    }

    private void startIfDue(RegisteredChannel channel) {
        if (!running && System.nanoTime() - due >= 0) {
            Threads.named("pubsub-schema-" + channel.id().key())
                    .newThread(() -> fetch(channel))
                    .start();
            running = true;
            started = System.nanoTime();
            refusal = null;
        }
    }

    private void awaitFirstAttempt() {
        try {
            while (running && failures == 0 && System.nanoTime() - started < MAX_WAIT.toNanos()) {
                TimeUnit.NANOSECONDS.timedWait(this, started + MAX_WAIT.toNanos() - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void fetch(RegisteredChannel channel) {
        try {
            answered(main.resolving(name, service.definition(channel, name)), null);
            log.info("Channel {} fetched schema revision {}", channel.id(), name);
        } catch (UnreadableException e) {
            answered(null, e);
        } catch (IOException | RuntimeException | Error e) {
            failed(e);
            log.debug("Channel {} can't fetch schema revision {}", channel.id(), name, e);
        }
    }

    private synchronized void answered(@Nullable SchemaDecoder decoder, @Nullable UnreadableException refused) {
        fetched = decoder;
        refusal = refused;
        failures = 0;
        endAttempt(REFUSAL_TIME_TO_LIVE);
    }

    private synchronized void failed(Throwable cause) {
        endAttempt(BACKOFF.delay(failures++));
        failure = "Fetching schema revision " + name + " failed with "
                + (cause instanceof IOException ? cause.getMessage() : Causes.root(cause));
    }

    private void endAttempt(Duration untilNext) {
        running = false;
        due = System.nanoTime() + untilNext.toNanos();
        notifyAll();
    }
}
