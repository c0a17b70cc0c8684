package io.github.flowablepubsub.server;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit Jupiter extension that needs no Spring: runs a {@link PubSubServer}, and resets it and the inbox after each test. Register it
 * with {@code @RegisterExtension}, on a static field for one server per class. Tests that share it must not run in parallel.
 */
public final class PubSubExtension implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

    private final Map<String, List<String>> topics = new LinkedHashMap<>();
    private int port;
    private @Nullable PubSubServer server;
    private @Nullable TestInbox inbox;
    /** The running test class and its nested ones; 0 on an instance field. */
    private int openClasses;

    /** Adds a topic, and subscriptions with message ordering. */
    public PubSubExtension withTopic(String topic, String... subscriptions) {
        requireNotStarted();
        topics.put(topic, List.of(subscriptions));
        return this;
    }

    /** A fixed port, for an engine that is configured before the test runs. */
    public PubSubExtension withPort(int port) {
        requireNotStarted();
        this.port = port;
        return this;
    }

    /** The server; it starts on first use. */
    public synchronized PubSubServer server() {
        if (server == null) {
            PubSubServer started = PubSubServer.start(port);
            server = started;
            topics.forEach((topic, subscriptions) -> {
                started.createTopic(topic);
                subscriptions.forEach(name -> started.createSubscription(name, topic, SubscriptionOptions.ordered()));
            });
        }
        return server;
    }

    /** Names the engine's database. Without it, only the server is reset. */
    public void useDatabase(DataSource database) {
        inbox = new TestInbox(server(), database);
    }

    /** The inbox in the database of {@link #useDatabase}. */
    public TestInbox inbox() {
        if (inbox == null) {
            throw new IllegalStateException("Call useDatabase with the engine's data source first");
        }
        return inbox;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        openClasses++;
        server();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            if (inbox != null) {
                inbox.reset();
            } else if (server != null) {
                server.reset();
            }
        } finally {
            closeIfUnused();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        openClasses--;
        closeIfUnused();
    }

    private synchronized void closeIfUnused() {
        if (openClasses <= 0 && server != null) {
            server.close();
            server = null;
            inbox = null;
        }
    }

    private void requireNotStarted() {
        if (server != null) {
            throw new IllegalStateException("The server is running: configure the extension where it is declared");
        }
    }
}
