package io.github.flowablepubsub.server;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A test's view of the inbox. {@link PubSubTopic} provides it as a bean, and {@link PubSubExtension} without Spring. */
public final class TestInbox {

    /** Longer than the relay waits before it tries a locked key again. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(300);

    private static final Duration LAST_PAUSE = Duration.ofSeconds(20);

    private final PubSubServer server;
    private final InboxTables tables;
    private final Duration timeout;
    private final @Nullable String channelKey;

    /** For the engine that uses this server and this database. Waits for up to 30 seconds. */
    public TestInbox(PubSubServer server, DataSource database) {
        this(server, new InboxTables(database), Duration.ofSeconds(30), null);
    }

    private TestInbox(PubSubServer server, InboxTables tables, Duration timeout, @Nullable String channelKey) {
        this.server = server;
        this.tables = tables;
        this.timeout = timeout;
        this.channelKey = channelKey;
    }

    /** A copy that waits for so long. */
    public TestInbox withTimeout(Duration timeout) {
        return new TestInbox(server, tables, timeout, channelKey);
    }

    /** A copy that awaits the outcome in one channel, for a topic that several channels subscribe to. */
    public TestInbox withChannel(String channelKey) {
        return new TestInbox(server, tables, timeout, channelKey);
    }

    /**
     * Waits until the message is delivered, waiting, parked or discarded.
     *
     * @throws AssertionError after the timeout, with the last error of a delivery that is being retried
     */
    public MessageOutcome awaitOutcome(String messageId) {
        return waitFor(messageId, "an outcome", outcome -> !outcome.state().equals("OPEN"));
    }

    /**
     * Waits until the message is in this state, such as {@code DONE}.
     *
     * @throws AssertionError after the timeout, with the state that it is in
     */
    public MessageOutcome awaitState(String messageId, String state) {
        return waitFor(messageId, "state " + state, outcome -> outcome.state().equals(state));
    }

    private MessageOutcome waitFor(String messageId, String what, Predicate<MessageOutcome> condition) {
        Predicate<MessageOutcome> wanted =
                condition.and(outcome -> channelKey == null || channelKey.equals(outcome.channelKey()));
        List<MessageOutcome> last = Polling.until(
                timeout, () -> tables.outcomes(messageId), all -> all.stream().anyMatch(wanted));
        String found = last.isEmpty()
                ? "it is not in the inbox. No channel consumes its topic, or it was nacked or dropped as a duplicate"
                : last.toString();
        return last.stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "Message " + messageId + " has not reached " + what + " within " + timeout + ": " + found));
    }

    /** Removes all messages from the server, all rows from the plugin's tables, and the dead-letter jobs of parked messages. Process instances stay. */
    public void reset() {
        server.reset();
        // The relay restores the lock row of each key that it has queued, so those rows go after it has found nothing
        // to do.
        boolean empty = tables.deleteAllButLocks() && tables.deleteAll();
        for (Duration pause = FIRST_PAUSE; !empty; pause = pause.multipliedBy(2)) {
            if (pause.compareTo(LAST_PAUSE) > 0) {
                throw new IllegalStateException("The inbox does not stay empty: something keeps publishing");
            }
            Polling.sleep(pause);
            empty = tables.deleteAll();
        }
    }
}
