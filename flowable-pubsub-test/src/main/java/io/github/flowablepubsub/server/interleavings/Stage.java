package io.github.flowablepubsub.server.interleavings;

import com.google.common.base.Throwables;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.broker.Registry;
import io.github.flowablepubsub.server.helpers.InboxTables;
import io.github.flowablepubsub.server.helpers.TestEngine;
import io.github.flowablepubsub.server.support.Internal;
import io.github.flowablepubsub.server.support.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;

/**
 * The engine, the plugin and the server while the interleavings have taken them over: no job runs and no message is
 * delivered unless a run chooses it. Closing the stage gives them back.
 *
 * <p>The database may be shared by mistake, so the stage deletes only what its runs have created.
 */
@Internal
public final class Stage implements AutoCloseable {

    final Registry server;
    final TestEngine testEngine;
    final ProcessEngine engine;
    final PluginInternals plugin;
    final InboxRows rows;
    final Duration timeout;
    final List<PluginInternals.Source> sources;

    final ExecutorService deliveryThread = isolatedThread("pubsub-interleavings");
    final ExecutorService jobThread = isolatedThread("pubsub-interleavings-job");

    private record Received(PluginInternals.Source source, PubsubMessage message) {}

    private final Map<Received, Optional<String>> deduplicationKeys = new ConcurrentHashMap<>();
    private final InboxTables tables;
    private final AsyncExecutor executor;
    private final boolean executorWasActive;

    private Stage(Registry server, TestEngine testEngine, InboxTables tables, Duration timeout) {
        this.server = server;
        this.testEngine = testEngine;
        this.engine = testEngine.engine();
        this.tables = tables;
        this.timeout = timeout;
        this.plugin = new PluginInternals(engine);
        this.rows = new InboxRows(tables.database());
        this.executor = engine.getProcessEngineConfiguration().getAsyncExecutor();
        this.executorWasActive = executor.isActive();
        this.sources = existing(plugin.sources());
    }

    /** As in production, a job or a delivery has no thread-local state of the test, such as its HTTP request or user. */
    private static ExecutorService isolatedThread(String name) {
        return Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Leaves out the Pub/Sub subscriptions that the test's server lacks. A new consumer may still be creating one. */
    private List<PluginInternals.Source> existing(List<PluginInternals.Source> all) {
        Predicate<PluginInternals.Source> exists = source -> server.stats().containsKey(source.subscription());
        boolean unused =
                Polling.until(timeout, () -> all.stream().allMatch(exists.or(plugin::hasError)), Boolean::booleanValue);
        return all.stream().filter(exists).toList();
    }

    public static Stage takeOver(Registry server, TestEngine engine, InboxTables tables, Duration timeout) {
        Stage stage = new Stage(server, engine, tables, timeout);
        if (!stage.plugin.isRunning()) {
            throw new IllegalStateException("The Pub/Sub plugin is stopped. Start it before the interleavings");
        }
        stage.awaitSends();
        server.reset(); // waits for the messages in transit, so that the next line sees them
        stage.requireEmpty();
        try {
            stage.executor.shutdown();
            stage.plugin.stopWorkers(timeout);
            stage.emptyTables(); // may still have deduplication keys
            return stage;
        } catch (RuntimeException | Error e) {
            stage.close();
            throw e;
        }
    }

    private void requireEmpty() {
        List<String> found = new ArrayList<>(testEngine.contents());
        found.addAll(tables.contents());
        if (!found.isEmpty()) {
            throw new IllegalStateException("The interleavings need an empty engine, but the database has "
                    + String.join(", ", found) + ". Nothing was deleted. If the database is only for tests, call"
                    + " inbox.resetWithInstances() first. Otherwise give the test a database of its own");
        }
    }

    static IllegalStateException sharedDatabase(String evidence) {
        return new IllegalStateException("Another engine works on the test's database: " + evidence
                + ". Give the test a database of its own, or close other Spring contexts with @DirtiesContext");
    }

    Optional<String> deduplicationKey(PluginInternals.Source source, PubsubMessage message) {
        return deduplicationKeys.computeIfAbsent(
                new Received(source, message), unused -> Optional.ofNullable(plugin.deduplicationKey(source, message)));
    }

    /** A delivery leaves its synchronous sends to another thread. */
    void awaitSends() {
        if (!plugin.awaitSends(timeout)) {
            throw new IllegalStateException("A synchronous send has not been published within " + timeout);
        }
    }

    /** A synchronous send that fails throws nothing, so the run would pass without its event. */
    Optional<Problem> failedSend() {
        String sql = "select EVENT_KEY_, LAST_ERROR_ from FLW_PUBSUB_OUTBOX where STATE_ <> 'PENDING' order by ID_";
        return tables
                .query(sql, row -> new Problem("Sending " + row.getString(1) + " has failed.", row.getString(2)))
                .stream()
                .findFirst();
    }

    /** Runs deliveries on their thread, and returns their result. */
    <T> T deliver(Callable<T> deliveries) {
        return await(deliveryThread.submit(deliveries));
    }

    <T> T await(Future<T> work) {
        // The deliveries' own timeouts come first, and say more.
        Duration limit = timeout.multipliedBy(2);
        try {
            return work.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(cause);
        } catch (TimeoutException e) {
            work.cancel(true);
            throw new IllegalStateException(
                    "A delivery or job has not ended within " + limit + ". Does a step hang?", e);
        } catch (InterruptedException e) {
            work.cancel(true);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting", e);
        }
    }

    /** Deletes a run's instances with their history, its signals and its messages. Does not wait for acks, which take long. */
    void clear(RunObserver run) {
        testEngine.deleteProcessInstances(run.instances());
        ManagementService jobs = engine.getManagementService();
        jobs.createJobQuery().list().stream().filter(run::isSignalOfRun).forEach(job -> jobs.deleteJob(job.getId()));
        Set<String> published = server.topicNames().stream()
                .flatMap(topic -> server.published(topic).stream())
                .map(PubsubMessage::getMessageId)
                .collect(Collectors.toSet());
        if (!rows.read().stream().map(InboxRow::messageId).allMatch(id -> published.contains(id) || isEntered(id))) {
            throw sharedDatabase("the inbox has a message that did not come from the test's server");
        }
        emptyTables();
        server.forgetPublished();
    }

    /** An action may enter a message as an operator does. */
    private static boolean isEntered(String messageId) {
        return messageId.startsWith("entered-");
    }

    private void emptyTables() {
        if (!Polling.until(timeout, tables::tryDeleteAll, Boolean::booleanValue)) {
            throw new IllegalStateException("Can't empty the inbox within " + timeout + ", because of deadlocks");
        }
    }

    @Override
    public void close() {
        deliveryThread.shutdownNow();
        jobThread.shutdownNow();
        try {
            server.reset();
        } finally {
            plugin.startWorkers();
            if (executorWasActive) {
                executor.start();
            }
        }
    }
}
