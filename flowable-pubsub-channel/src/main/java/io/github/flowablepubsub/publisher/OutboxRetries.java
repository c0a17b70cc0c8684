package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.OutboxMapper.Failure;
import io.github.flowablepubsub.store.OutboxMapper.Row;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Decides when a failed outbox row is retried, by the rules and settings of a send task's job. */
final class OutboxRetries {

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    private final ProcessEngineConfigurationImpl engine;
    private final LogLimit<List<String>> warnings = LogLimit.perMinute(1);

    OutboxRetries(ProcessEngineConfigurationImpl engine) {
        this.engine = engine;
    }

    Failure after(Row row, Throwable cause, long now) {
        long since = Objects.requireNonNullElse(row.failedSince(), now);
        Duration failing = Duration.of(now - since, ChronoUnit.MICROS);
        Duration retryFor = retryFor(cause);
        int failures = row.failures();
        Duration delay;
        if (retryFor.isZero()) {
            failures++;
            delay = failures < engine.getAsyncExecutorNumberOfRetries()
                    ? Duration.ofSeconds(engine.getAsyncFailedJobWaitTime())
                    : null;
        } else {
            delay = failing.compareTo(retryFor) < 0 ? SendJobRetries.BACKOFF.delayAfter(failing) : null;
        }
        // The text of another exception may quote the event.
        String error = cause instanceof PublishException
                ? String.valueOf(cause.getMessage())
                : PublishErrors.prefix(row.channelKey()) + ": " + Causes.names(cause);
        String outcome = delay == null ? "out of retries" : "retried";
        Logs.at(
                warnings.allows(List.of(row.channelKey(), outcome)) ? Level.WARN : Level.DEBUG,
                log,
                "Send failed, and is {} (outbox row {}): {}",
                outcome,
                row.id(),
                error);
        log.debug("Failure of outbox row {}", row.id(), cause);
        return new Failure(delay == null ? null : now + delay.toNanos() / 1000, since, failures, error);
    }

    private static Duration retryFor(Throwable cause) {
        if (cause instanceof PublishException failure) {
            return failure.retryFor();
        }
        return DatabaseFailures.isDatabasesFault(cause) ? SendJobRetries.NO_LIMIT : Duration.ZERO;
    }
}
