package io.github.flowablepubsub.server;

import io.github.flowablepubsub.server.helpers.InboxTables;
import io.github.flowablepubsub.server.helpers.PendingWork;
import io.github.flowablepubsub.server.helpers.TestEngine;
import io.github.flowablepubsub.server.interleavings.Exploration;
import io.github.flowablepubsub.server.interleavings.Stage;
import io.github.flowablepubsub.server.support.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A view of the inbox that lets a test wait for the outcome of messages, and reset the tables. In a Spring test,
 * {@link PubSubTopic} provides the view as a bean. Without Spring, get it from {@link PubSubExtension}. Immutable.
 *
 * <p>Messages are delivered on other threads, so a test must commit its process instances and must not be
 * transactional.
 *
 * <pre>{@code
 * runtimeService.startProcessInstanceByKey("order", Map.of("orderId", "4711"));
 * String id = pubSub.publish("orders", "{\"orderId\": \"4711\"}");
 * assertEquals("DONE", inbox.awaitOutcome(id).state());
 * }</pre>
 */
public final class TestInbox {

    /**
     * How long a reset first waits before it checks that the tables have stayed empty. Longer than the delay after
     * which the relay retries a locked order key.
     */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(300);

    /** The same, if no message is under way. */
    private static final Duration SHORT_PAUSE = Duration.ofMillis(20);

    private static final Duration LAST_PAUSE = Duration.ofSeconds(20);
    private static final int MAX_ROUNDS = 10;

    private final PubSubServer server;
    private final InboxTables tables;
    private final Supplier<Optional<TestEngine>> engine;
    private final Duration timeout;
    private final @Nullable String channelKey;

    /**
     * Creates a view of the inbox with a timeout of 30 seconds.
     *
     * @param server the server that the engine consumes from
     * @param database the engine's data source
     */
    public TestInbox(PubSubServer server, DataSource database) {
        this(server, database, () -> TestEngine.on(database));
    }

    TestInbox(PubSubServer server, DataSource database, Supplier<Optional<TestEngine>> engine) {
        this(server, new InboxTables(database), engine, Polling.DEFAULT_TIMEOUT, null);
    }

    private TestInbox(
            PubSubServer server,
            InboxTables tables,
            Supplier<Optional<TestEngine>> engine,
            Duration timeout,
            @Nullable String channelKey) {
        this.server = server;
        this.tables = tables;
        this.engine = engine;
        this.timeout = timeout;
        this.channelKey = channelKey;
    }

    /** Returns a copy of this view whose {@code await} methods have the given timeout. */
    public TestInbox withTimeout(Duration timeout) {
        return new TestInbox(server, tables, engine, timeout, channelKey);
    }

    /**
     * Returns a copy of this {@code TestInbox} that awaits message outcomes only in the given channel. Use it when
     * several channels receive the messages of one topic.
     */
    public TestInbox withChannel(String channelKey) {
        return new TestInbox(server, tables, engine, timeout, channelKey);
    }

    /**
     * Blocks until a message is {@code DONE}, {@code WAITING}, {@code PARKED} or {@code DISCARDED}, and returns that
     * outcome. If a job has yet to create the receiver, the message is {@code WAITING} only until that job has run, so
     * call {@link #awaitIdle} first. Do so too for an early message of a channel with a look-up.
     *
     * @param messageId the Pub/Sub message id, as {@link PubSubServer#publish(String, String)} returns it
     * @throws AssertionError after the timeout, with the last error of a delivery that is being retried
     * @throws IllegalStateException if the inbox table can't be read, or the thread is interrupted
     */
    public MessageOutcome awaitOutcome(String messageId) {
        return waitFor(messageId, "an outcome", outcome -> !outcome.state().equals("OPEN"));
    }

    /**
     * Blocks until a message is in the given state, and returns that outcome. This method polls, so it can miss a
     * short-lived state.
     *
     * @param messageId the Pub/Sub message id, as {@link PubSubServer#publish(String, String)} returns it
     * @param state {@code OPEN}, {@code WAITING}, {@code PARKED}, {@code DONE} or {@code DISCARDED}
     * @throws AssertionError after the timeout, with the message's actual state
     * @throws IllegalStateException if the inbox table can't be read, or the thread is interrupted
     */
    public MessageOutcome awaitState(String messageId, String state) {
        return waitFor(messageId, "state " + state, outcome -> outcome.state().equals(state));
    }

    /**
     * Blocks until no message is unacked or due, and no job is due or running. Covers all Pub/Sub subscriptions and
     * channels. Waiting and parked messages do not count, nor do timers and retries that are due later. This method
     * therefore also returns when a process step has failed and awaits a retry, even if messages yield to it, or its
     * message holds a timer.
     *
     * <p>On a channel with {@code receiverDelegateExpression}, only the look-up can tell whether a waiting message has
     * a receiver. This method therefore ends the backoff of such messages, and blocks until the look-up has found no
     * receiver for each one that is left. Each round of offers takes up to one sweep interval of the relay.
     *
     * @throws AssertionError after the timeout, with a list of the pending work
     * @throws IllegalStateException if the tables can't be read, or the thread is interrupted
     */
    public void awaitIdle() {
        PendingWork work = new PendingWork(server.registry(), tables.database());
        Optional<TestEngine> found = engine.get();
        Predicate<String> isHeldByMessage =
                timer -> found.isPresent() && found.get().isHeldByMessage(timer);
        List<String> busy = Polling.until(
                timeout,
                () -> work.describe(found.map(TestEngine::now).orElseGet(Instant::now), isHeldByMessage),
                List::isEmpty);
        if (!busy.isEmpty()) {
            throw new AssertionError("Still busy after " + timeout + ":\n - " + String.join("\n - ", busy));
        }
    }

    /**
     * Shows how a channel would read a message, and who would receive it now. Publishes, stores and triggers nothing.
     * Calls no look-up, and so lists no receivers for a channel with {@code receiverDelegateExpression}.
     *
     * @param channelKey the key of an inbound channel. If several tenants have a channel with this key, the channel
     *     without a tenant is used
     * @throws IllegalArgumentException if there is no such channel
     * @throws IllegalStateException if no engine with the plugin uses this view's data source
     */
    public MessagePreview preview(String channelKey, byte[] body, Map<String, String> attributes) {
        TestEngine found = engine.get()
                .orElseThrow(() -> new IllegalStateException("No running process engine has this inbox's data source"));
        return new PluginCalls(found.engine()).preview(channelKey, body, attributes);
    }

    /** Previews a message whose body is text in UTF-8; see {@link #preview(String, byte[], Map)}. */
    public MessagePreview preview(String channelKey, String body, Map<String, String> attributes) {
        return preview(channelKey, body.getBytes(StandardCharsets.UTF_8), attributes);
    }

    private MessageOutcome waitFor(String messageId, String what, Predicate<MessageOutcome> condition) {
        Predicate<MessageOutcome> wanted =
                condition.and(outcome -> channelKey == null || channelKey.equals(outcome.channelKey()));
        List<MessageOutcome> last = Polling.until(
                timeout, () -> outcomes(messageId), all -> all.stream().anyMatch(wanted));
        String found = last.isEmpty()
                ? "it is not in the inbox. No channel consumes its topic, or it was nacked or dropped as a duplicate"
                : last.toString();
        return last.stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "Message " + messageId + " has not reached " + what + " within " + timeout + ": " + found));
    }

    private List<MessageOutcome> outcomes(String messageId) {
        return tables.outcomes(messageId).stream()
                .map(row -> new MessageOutcome(row.channelKey(), row.state(), row.reason(), row.error()))
                .toList();
    }

    /**
     * Removes all messages from the server, all messages, pauses and audit entries from the plugin's tables, and the dead-letter jobs of parked
     * messages. Blocks until the tables stay empty. Process instances and deployments stay; see {@link
     * #resetWithInstances}.
     *
     * @throws IllegalStateException if the tables can't be emptied, or something keeps publishing
     */
    public void reset() {
        // A client acks with a delay, and only the ack shows that it will not store the message after the reset.
        PendingWork work = new PendingWork(server.registry(), tables.database());
        boolean busy = tables.exist() && Polling.until(FIRST_PAUSE, work::hasMessagesUnderWay, underWay -> !underWay);
        server.reset();
        // The relay recreates the lock row of each order key that it has queued for delivery. So give the relay time to
        // become idle before deleting the lock rows.
        boolean empty = tables.deleteAllButLocks() && tables.deleteAll();
        for (Duration pause = busy ? FIRST_PAUSE : SHORT_PAUSE; !empty; pause = pause.multipliedBy(2)) {
            if (pause.compareTo(LAST_PAUSE) > 0) {
                throw new IllegalStateException("The inbox does not stay empty: something keeps publishing");
            }
            Polling.sleep(pause);
            empty = tables.deleteAll();
        }
    }

    /**
     * Does what {@link #reset} does, and deletes all process and case instances with their jobs and history. Waits for
     * running jobs to finish first, and also removes the messages that those jobs publish. Deployments stay.
     *
     * @throws IllegalStateException if a job outlasts the timeout, something keeps starting instances, or no engine has
     *     this view's data source
     */
    public void resetWithInstances() {
        TestEngine found = requireEngine();
        // Messages start instances, and instances publish messages, so repeat until neither is left.
        for (int round = 0; round < MAX_ROUNDS; round++) {
            reset();
            if (!found.deleteInstances(timeout) && round > 0) {
                return;
            }
        }
        throw new IllegalStateException("The engine does not stay empty: something keeps starting instances");
    }

    /**
     * Begins a test that plays the deployed models in many interleavings of their messages, jobs and user actions. This
     * view's timeout limits each step.
     *
     * @throws IllegalStateException if no engine has this view's data source
     */
    public Interleavings interleavings() {
        TestEngine found = requireEngine();
        return new Interleavings(scenario -> {
            try (Stage stage = Stage.takeOver(server.registry(), found, tables, timeout)) {
                new Exploration(stage, scenario).play();
            }
        });
    }

    private TestEngine requireEngine() {
        return engine.get()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "No running engine has this data source. Pass"
                                        + " engine.getProcessEngineConfiguration().getDataSource(), and give each engine its own name"));
    }
}
