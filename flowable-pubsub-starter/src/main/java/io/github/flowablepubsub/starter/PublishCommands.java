package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.modelcheck.deployments.ExampleMessage;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessages;
import io.github.flowablepubsub.support.Texts;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs example {@code curl} commands for publishing to the embedded Pub/Sub server. Logging is deferred, because a
 * channel's Pub/Sub subscription may be created before the events and models that the examples need are deployed.
 * Thread safe.
 */
final class PublishCommands {

    private static final Logger log = LoggerFactory.getLogger(LocalMode.class);

    /**
     * How long to wait before logging the curl commands for a channel that is deployed after start-up, so that the
     * deployment can commit.
     */
    private static final long DEPLOYMENT_SECONDS = 1;

    /** Maps each Pub/Sub subscription whose curl commands are not logged yet to the URL for publishing to its topic. */
    private final Map<String, String> pending = new LinkedHashMap<>();

    /** The process engine; null until the app has started. */
    private @Nullable ProcessEngine engine;

    synchronized void add(String subscription, String url) {
        pending.put(subscription, url);
        if (engine != null) {
            CompletableFuture.delayedExecutor(DEPLOYMENT_SECONDS, TimeUnit.SECONDS)
                    .execute(this::logPending);
        }
    }

    void started(ProcessEngine engine) {
        synchronized (this) {
            this.engine = engine;
        }
        logPending();
    }

    /**
     * Logs the pending curl commands. Queries the deployed definitions without holding this object's lock: a deployment
     * that waits for the lock in {@link #add} could block the query.
     */
    private void logPending() {
        Map<String, String> urls;
        ProcessEngine running;
        synchronized (this) {
            urls = new LinkedHashMap<>(pending);
            pending.clear();
            running = engine;
        }
        if (running == null || urls.isEmpty()) {
            return;
        }
        try {
            ExampleMessages examples = new ExampleMessages(running);
            urls.forEach((subscription, url) -> log(subscription, url, examples));
        } catch (RuntimeException e) {
            log.debug("Can't read the deployed definitions", e);
            urls.forEach(PublishCommands::logWithoutEvent);
        }
    }

    private static void logWithoutEvent(String subscription, String url) {
        log.info("Publish to subscription {} with: {}", subscription, command(url, Map.of(), null));
    }

    private static void log(String subscription, String url, ExampleMessages deployed) {
        List<ExampleMessage> examples = deployed.of(subscription);
        if (examples.isEmpty()) {
            logWithoutEvent(subscription, url);
        }
        for (ExampleMessage example : examples) {
            log.info(
                    deployed.isGuess(subscription, example.eventKey())
                            ? "Event {} fits several subscriptions. If yours comes through {}, publish it with: {}"
                            : "Publish event {} to subscription {} with: {}",
                    Texts.printable(example.eventKey()),
                    subscription,
                    command(url, example.attributes(), example.body()));
        }
    }

    private static String command(String url, Map<String, String> attributes, @Nullable String body) {
        String query = attributes.entrySet().stream()
                .map(attribute -> encoded(attribute.getKey()) + "=" + encoded(attribute.getValue()))
                .collect(Collectors.joining("&"));
        return "curl " + (query.isEmpty() ? url : quoted(url + "?" + query))
                + (body == null ? " --data-binary @FILE" : " -d " + quoted(body));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Quotes a word for a POSIX shell. */
    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
